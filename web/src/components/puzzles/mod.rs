//! The puzzles: their own screen, with the list of levels or the board.

mod board;
mod list;
mod screen;
mod side;

pub(crate) use screen::puzzles_screen;
