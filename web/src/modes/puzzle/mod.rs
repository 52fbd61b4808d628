//! The puzzles: their own screen, with the list of the course or the board.

mod board;
mod chapter_picture;
mod course;
mod screen;
mod side;

pub(crate) use screen::puzzles_screen;
