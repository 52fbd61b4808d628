//! The app, tested without a browser. Each test reads like the steps of a user: see [`harness::Tab`].

#![cfg(not(target_family = "wasm"))]

mod alerts;
mod availability;
mod compatibility;
mod course;
mod data_types;
mod demo;
mod example;
mod faults;
mod files;
mod first_visit;
mod guide;
mod harness;
mod held_messages;
mod inspector;
mod labels;
mod lecture;
mod lesson_hands;
mod lesson_pictures;
mod lessons;
mod loading;
mod mechanisms;
mod merkle;
mod messages;
mod partitions;
mod pictures;
mod puzzles;
mod questions;
mod random_user;
mod requests;
mod ring;
mod ring_laws;
mod second_window;
mod shortcuts;
mod staleness;
mod stories;
mod time;
mod tour;
mod undo;
mod url;
mod versions;
mod views;
mod waiting;
mod why;
mod workers;
