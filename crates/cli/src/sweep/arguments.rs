//! Arguments of `ringside sweep` and `ringside merge`.

use std::fmt;
use std::num::NonZero;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use anyhow::{Result, bail};
use clap::Args;
use ringside_lab::Duration;
use ringside_planning::sweep::{Axis, Shard};

use crate::changes::Changes;
use crate::values;

#[derive(Args, Debug)]
pub(crate) struct Sweep {
    /// A built-in scenario or a scenario file; - for stdin
    pub(crate) scenario: String,

    /// Vary a field: cluster.r=1..3, load.rate=10..50..10 or network.loss=0,0.1; repeat it for all combinations
    #[arg(long, value_name = "FIELD=VALUES")]
    pub(crate) vary: Vec<Axis>,

    /// The number of consecutive seeds for each combination
    #[arg(long, default_value_t = 1, allow_negative_numbers = true)]
    #[arg(value_parser = values::count)]
    pub(crate) seeds: u32,

    /// The first seed [default: the scenario's]
    #[arg(long, value_parser = values::seed, allow_negative_numbers = true)]
    pub(crate) seed: Option<u64>,

    #[command(flatten)]
    pub(crate) changes: Changes,

    /// The duration of each run in virtual time, such as 60s [default: the scenario's duration]
    #[arg(long, value_name = "TIME", value_parser = values::until, allow_hyphen_values = true)]
    pub(crate) until: Option<Duration>,

    /// Leave out impossible combinations, such as R above N
    #[arg(long)]
    pub(crate) skip_impossible: bool,

    /// The number of trials of each prediction, each a write and a read
    #[arg(long, default_value_t = 100_000, allow_negative_numbers = true)]
    #[arg(value_parser = values::count)]
    pub(crate) trials: u32,

    /// Write the table to FILE.csv, or exact results for `ringside merge` to FILE.jsonl; finished runs are not
    /// repeated
    #[arg(short, long, value_name = "FILE")]
    pub(crate) out: Option<Out>,

    /// Run only shard I of N, such as 1/4; needs --out FILE.jsonl
    #[arg(long, value_name = "I/N", requires = "out")]
    pub(crate) shard: Option<Shard>,

    /// The number of parallel runs [default: one per core]
    #[arg(short, long, value_name = "N", value_parser = values::jobs, allow_negative_numbers = true)]
    pub(crate) jobs: Option<NonZero<usize>>,

    /// Print one row per seed, instead of one per combination
    #[arg(long)]
    pub(crate) each_seed: bool,

    /// Print one JSON object instead of a table
    #[arg(long)]
    pub(crate) json: bool,
}

#[derive(Args, Debug)]
pub(crate) struct Merge {
    /// The .jsonl files of one sweep
    #[arg(required = true, value_name = "SHARD")]
    pub(crate) parts: Vec<PathBuf>,

    /// Write the table to FILE.csv, or all shards to one FILE.jsonl
    #[arg(short, long, value_name = "FILE")]
    pub(crate) out: Option<Out>,

    /// Make a table even if runs are missing; its column `seeds` counts the runs of a row
    #[arg(long)]
    pub(crate) partial: bool,

    /// Print one row per seed, instead of one per combination
    #[arg(long)]
    pub(crate) each_seed: bool,

    /// Print one JSON object instead of a table
    #[arg(long)]
    pub(crate) json: bool,
}

/// The file of the results; the ending of its name selects the format.
#[derive(Clone, Debug)]
pub(crate) enum Out {
    /// The table, as CSV.
    Table(PathBuf),
    /// The finished runs, as a shard file.
    ShardFile(PathBuf),
}

impl Out {
    pub(crate) fn path(&self) -> &Path {
        match self {
            Self::Table(path) | Self::ShardFile(path) => path,
        }
    }

    /// Returns the path of the shard file that keeps the finished runs until the sweep is complete.
    pub(crate) fn shard_path(&self) -> PathBuf {
        match self {
            Self::ShardFile(path) => path.clone(),
            Self::Table(path) => {
                let mut name = path.clone().into_os_string();
                name.push(".runs.jsonl");
                name.into()
            }
        }
    }
}

impl FromStr for Out {
    type Err = anyhow::Error;

    fn from_str(text: &str) -> Result<Self> {
        let path = PathBuf::from(text);
        if path.is_dir() {
            bail!("this is a folder");
        }
        match path.extension().and_then(|ending| ending.to_str()) {
            Some("csv") => Ok(Self::Table(path)),
            Some("jsonl") => Ok(Self::ShardFile(path)),
            _ => bail!("the name must end in .csv for a table, or in .jsonl for a shard"),
        }
    }
}

impl fmt::Display for Out {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.path().display().fmt(f)
    }
}
