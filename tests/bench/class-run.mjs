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

/** Returns the scenario of a class of so many minutes, on the cluster of the first screen. */
export function classScenario(minutes, hasSharedKeys) {
  return {
    duration: `${minutes * 60}s`,
    cluster: { nodes: 5, tokens: 1, n: 3, r: 1, w: 2, coordinator: 'fixed' },
    network: { latency: { uniform: { min: '2ms', max: '80ms' } } },
    load: { on: true, rate: 200, read_share: 0.75, keys: 500, clients: 20, ...(hasSharedKeys ? SHARED_KEYS : HOT_KEYS) },
    events: Array.from({ length: minutes * 3 - 1 }, (_, index) => ({ at: `${20 * (index + 1)}s`, do: CHANGES[index % CHANGES.length] })),
  };
}
