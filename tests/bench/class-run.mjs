// The run of a whole class: the Traffic switch, with a change every 20 seconds.

const HOT_KEYS = { distribution: { hotspot: { keys: 0.02, operations: 0.9 } } };
const SHARED_KEYS = { shared_keys: true, modify_share: 1 };

const quorum = (r, w) => ({ quorum: { n: 3, r, w } });
const repairs = (hints, antiEntropy) => ({ settings: { hints: { on: hints }, anti_entropy: { on: antiEntropy } } });

/** Twelve changes, which end where they began. */
const CHANGES = [
  quorum(1, 1), { partition: ['C', 'D'] }, 'heal', repairs(false, true),
  quorum(2, 2), { partition: ['A', 'E'] }, 'heal', repairs(true, false),
  { crash: 'B' }, { restart: 'B' }, repairs(false, false), quorum(1, 2),
];

/** Without a fault, every write reaches a replica, and no clock has a lasting gap. */
const CALM_CHANGES = CHANGES.filter((change) => change.quorum ?? change.settings);

export const TRAFFIC = {
  Traffic: { load: HOT_KEYS, changes: CHANGES },
  'shared keys': { load: SHARED_KEYS, changes: CHANGES },
  'no faults': { load: HOT_KEYS, changes: CALM_CHANGES },
};

/** Returns the scenario of a class of so many minutes, on the cluster of the first screen. A fresh run has five seconds. */
export function classScenario(minutes, traffic) {
  const { load, changes } = TRAFFIC[traffic];
  return {
    duration: `${minutes * 60 || 5}s`,
    cluster: { nodes: 5, tokens: 1, n: 3, r: 1, w: 2, coordinator: 'fixed' },
    network: { latency: { uniform: { min: '2ms', max: '80ms' } } },
    load: { on: true, rate: 200, read_share: 0.75, keys: 500, clients: 20, ...load },
    events: Array.from({ length: minutes * 3 - 1 }, (_, index) => ({ at: `${20 * (index + 1)}s`, do: changes[index % changes.length] })),
  };
}
