//! The everyday wordings, each with the line of the manual that it means. `pattern` describes the notation.
//!
//! The rules are tried from top to bottom. A rule with `...` rewrites a part of the line, and later rules see its
//! result. A rule for a whole line counts only if its result is valid. A replacement with ` OR ` has two meanings, and one with
//! ` AND ` needs two lines. Both refuse the line.

/// Pairs of a pattern and its replacement.
pub(super) const WORDINGS: &[(&str, &str)] = &[
    // Words around a statement.
    ("and? then/next/now/later/first/finally/afterwards/after_that ,? ...", ""),
    ("concurrently/simultaneously/at_the_same_time/in_parallel ,? ...", "meanwhile"),
    ("the/a $who:client/user ...", "$who"),
    ("$who:client/user $number ...", "$who$number"),
    ("client/user $name $verb:writes/reads/deletes/puts/gets/sets/adds ...", "$name $verb"),
    ("$name tries_again/retries/resends the/her/his/its? write/read/request/it?", "$name retries"),
    ("... again/now/too/as_well", ""),
    ("$name $verb:reads/gets/deletes $key again ...", "$name $verb $key"),
    // The beginning of a request.
    ("$name fetches/queries/looks_up/tries_to_read ...", "$name reads"),
    ("$name tries_to_write ...", "$name writes"),
    ("$name reads/gets the? key/value_of/counter/set $key ...", "$name reads $key"),
    ("$name deletes/removes the? key $key ...", "$name deletes $key"),
    (
        "$name writes/stores the? value? $value to_key/into/in/under $key ...",
        "$name writes $key = $value",
    ),
    ("$name writes/puts the? value $value to $key ...", "$name writes $key = $value"),
    ("$name writes/puts/sets the? key $key =/to $value ...", "$name writes $key = $value"),
    (
        "$name updates/changes/overwrites/stores $key =/to/with $value ...",
        "$name writes $key = $value",
    ),
    ("$name inserts/saves/creates $key = $value ...", "$name writes $key = $value"),
    ("$name increments/increases $key by $number ...", "$name adds $number to $key"),
    ("$name decrements/decreases $key by $number ...", "$name subtracts $number from $key"),
    ("$name increments the? counter? $key ...", "$name adds 1 to $key"),
    ("$name decrements the? counter? $key ...", "$name subtracts 1 from $key"),
    ("$name adds/inserts $value to/into the? set/counter? $key ...", "$name adds $value to $key"),
    ("$name removes/deletes $value from the? set? $key ...", "$name removes $value from $key"),
    // The clauses of a request.
    (
        "... $word:via/through/from/lost_to/late_to/only_to/at/on/and/, the? node/nodes/server/servers/replica/replicas $name ...",
        "$word $name",
    ),
    ("... ,? with/using $letter:r/w = $value ...", ", $letter=$value"),
    ("... ,? with/using a? read/write? quorum of/=? $number ...", ", $quorum=$number"),
    (
        "... ,? at/with/using/,/consistency/cl a? consistency/cl? level? =? quorum/majority ...",
        ", $quorum=quorum",
    ),
    ("... ,? at/with/using/,/consistency/cl consistency/cl? level? =? all ...", ", $quorum=all"),
    ("... ,? at/with/using/,/consistency/cl consistency/cl? level? =? one ...", ", $quorum=1"),
    ("... ,? at/with/using/,/consistency/cl consistency/cl? level? =? two ...", ", $quorum=2"),
    ("... from all/every the? nodes/node/replicas/replica/servers? ...", ", R=all"),
    ("... ,? with/using/at/via? coordinator/coordinated_by $node ...", "via $node"),
    ("... ,? with/using $node as the? coordinator ...", "via $node"),
    (
        "... ,? but/and? the? ack/acknowledgement/response/reply is/gets/was? lost/dropped ...",
        ", reply lost",
    ),
    (
        "... ,? but/and? the? message/messages/write/request to $nodes is/are/gets/was? lost/dropped ...",
        ", lost to $nodes",
    ),
    (
        "... ,? but/and? the? message/messages/write/request to $nodes is/are/gets/was? late/delayed/slow ...",
        ", late to $nodes",
    ),
    (
        "... ,/but/,_but $nodes misses/miss it/the_write/the_message/the_request/the_delete? ...",
        ", lost to $nodes",
    ),
    (
        "... ,/but/,_but $nodes does_not/do_not/doesn't/don't/never get/gets/receive/receives it/the_write/the_message/the_request/the_delete? ...",
        ", lost to $nodes",
    ),
    (
        "... ,? but/and? only $nodes gets/get/receives/receive it/the_write/the_message/the_request/the_delete? ...",
        ", only to $nodes",
    ),
    ("... ,? but/and? it/which? only_reaches/reaches_only/reaching_only/to_only ...", ", only to"),
    ("... dropped_to/dropped_by/lost_by/lost_at/lost_on_the_way_to ...", "lost to"),
    ("... delayed_to/delayed_at/slow_to ...", "late to"),
    (
        "$name writes/puts $key = $value to/on $nodes only",
        "$name writes $key = $value, only to $nodes",
    ),
    (
        "$name writes/puts $key = $value to/on $node and/, $nodes",
        "$name writes $key = $value, only to $node $nodes",
    ),
    (
        "... ,? and? should_be/should_return/should_get/should_see/expecting/expect $value",
        "-> $value",
    ),
    ("$name reads/gets $key = $value", "$name reads $key -> $value"),
    ("$name reads $rest ,? and gets/sees $value", "$name reads $rest -> $value"),
    ("$rest ,? concurrently/simultaneously/at_the_same_time/in_parallel", "meanwhile $rest"),
    // Faults.
    (
        "$nodes crashes/crash/crashed/has_crashed/fails/fail/failed/dies/die/stops/shuts_down",
        "crash $nodes",
    ),
    ("$nodes goes/go/went/is/are? down/offline/dead", "crash $nodes"),
    ("crash/kill/stop/fail/shut_down/take_down/bring_down $nodes", "crash $nodes"),
    ("take/bring/shut $nodes down/offline", "crash $nodes"),
    (
        "$nodes recovers/recover/recovered/restarts/restart/reboots/starts/starts_again/starts_up",
        "restart $nodes",
    ),
    ("$nodes comes/come/came/is/are? back/up/online/back_up/back_online", "restart $nodes"),
    ("restart/start/recover/revive/reboot/bring_back/bring_up $nodes", "restart $nodes"),
    ("bring $nodes back/up/online/back_up/back_online", "restart $nodes"),
    ("$nodes loses/lose all? its/their? disk/disks/data/state", "wipe $nodes"),
    (
        "$nodes recovers/restarts/comes_back with_an_empty_disk/empty/without_its_data",
        "wipe $nodes",
    ),
    ("wipe $nodes disk/data?", "wipe $nodes"),
    ("$node clock is/runs $time ahead/fast", "clock $node +$time"),
    ("$node clock is/runs $time behind/slow", "clock $node -$time"),
    ("$node clock is/runs ahead/fast by $time", "clock $node +$time"),
    ("$node clock is/runs behind/slow by $time", "clock $node -$time"),
    ("the? clock of/on/at? $node is/runs? $time ahead/fast", "clock $node +$time"),
    ("the? clock of/on/at? $node is/runs? $time behind/slow", "clock $node -$time"),
    // Partitions.
    (
        "$nodes is/are/gets/get partitioned/cut_off/isolated/disconnected from_the_rest/from_the_others/from_everyone/away?",
        "isolate $nodes",
    ),
    (
        "isolate/disconnect/cut_off $node from_the_rest/from_the_others/from_everyone?",
        "isolate $node",
    ),
    ("partition $node from_the_rest/from_the_others/from_everyone?", "partition others | $node"),
    (
        "$nodes is/are/gets/get partitioned/cut_off/isolated/disconnected/separated from $others",
        "partition $others | $nodes",
    ),
    (
        "isolate/disconnect/cut_off/partition/separate/split $nodes from $others",
        "partition $others | $nodes",
    ),
    (
        "the? network? partition/split/splits the_network? into? $nodes |/vs/versus $others",
        "partition $nodes | $others",
    ),
    (
        "the? network? partition/split/splits the_network? into/between? $group and/,? $group2",
        "partition $group | $group2",
    ),
    (
        "the? network/partition/network_partition is/gets? heals/healed/recovers/ends/over/restored/fixed/repaired",
        "heal",
    ),
    (
        "heal/fix/repair/restore/end/remove/reconnect the? network/partition/network_partition/cluster/all/everything",
        "heal",
    ),
    // Members and repairs.
    ("add/join a? new? node/server $name to_the_cluster/to_the_ring?", "join $name"),
    (
        "add/join a? new? node/server? $name at/with_token/with_tokens/at_position/at_token $rest",
        "join $name at $rest",
    ),
    ("add $node to_the_cluster/to_the_ring", "join $node"),
    ("a? new? $node joins the_cluster/the_ring?", "join $node"),
    (
        "a? new? $node joins the_cluster/the_ring? at/with_token/with_tokens/at_position $rest",
        "join $node at $rest",
    ),
    (
        "$node leaves/is_removed/is_decommissioned the_cluster/the_ring/from_the_cluster/from_the_ring?",
        "leave $node",
    ),
    ("remove/leave the? node/server $name", "leave $name"),
    ("remove/take $node from/out_of the cluster/ring", "leave $node"),
    ("decommission/retire $node", "leave $node"),
    ("forget/evict/removenode $label", "leave $label"),
    ("forget/evict the? node/server $name", "leave $name"),
    (
        "$node and/, $node2 sync/synchronize/synchronise/run_anti-entropy/do_anti-entropy up?",
        "sync $node $node2",
    ),
    ("$node syncs/synchronizes/synchronises/runs_anti-entropy with $node2", "sync $node $node2"),
    (
        "run? sync/synchronize/synchronise/anti-entropy/anti_entropy between? $node and/with/,? $node2",
        "sync $node $node2",
    ),
    (
        "compare/exchange the? merkle? trees/tree/hashes of/between? $node and/with/, $node2",
        "sync $node $node2",
    ),
    ("compare $node and/with/, $node2", "sync $node $node2"),
    ("$node and/, $node2 compare/exchange their? merkle? trees/hashes", "sync $node $node2"),
    ("deliver/replay/hand_off the/all? hints", "deliver hints"),
    ("the? hints are/get? delivered/replayed", "deliver hints"),
    ("deliver the/all? late/delayed? messages/all/everything", "deliver"),
    // Time and inspection.
    ("wait/sleep/after for? $time", "wait $time"),
    ("let? $time pass/passes/later/go_by", "wait $time"),
    ("show/print/display the? vector? clock/clocks of/for $key", "show $key with clocks"),
    (
        "show/print/display/inspect the? key/value_of/values_of/versions_of/state_of/replicas_of? $key",
        "show $key",
    ),
    ("show/print/display $key on/at all/every/each node/nodes/replica/replicas?", "show $key"),
    (
        "what does/do each/every/the node/nodes/replica/replicas hold/have/store for/of $key",
        "show $key",
    ),
    ("where_is/who_has/who_holds/which_nodes_hold/which_nodes_store $key stored?", "show $key"),
    // The setup.
    (
        "set/change/use? the? replication_factor/replication-factor/rf/replicas is/of/to/=? $number",
        "N=$number",
    ),
    ("use/with? $number replicas", "N=$number"),
    // With more than three names, the default N would not make each of them a replica.
    ("replicas $node ,? $node2 ,? and? $name", "nodes $node $node2 $name"),
    ("replicas $node ,? and? $node2", "nodes $node $node2"),
    ("set/change? the? read quorum size? is/of/to/=? $number", "R=$number"),
    ("set/change? the? write quorum size? is/of/to/=? $number", "W=$number"),
    ("set/change/use/with/let $letter:n/r/w =/to $number ...", "$letter=$number"),
    ("a? cluster_of/cluster_with/there_are? $number nodes/servers/hosts/machines", "nodes $number"),
    ("servers/hosts/machines $rest", "nodes $rest"),
    ("initially/at_first/start_with ,? $key =/is $value", "$key = $value"),
    ("$key =/is $value initially/everywhere/on_all_nodes/on_all_replicas", "$key = $value"),
    ("key? $key hashes_to/has_token/has_hash/is_at/at $rest", "$key at $rest"),
    ("key? $key is_stored_on/is_replicated_on/lives_on/on $nodes", "$key on $nodes"),
    ("create/declare? a? counter/g-counter/pn-counter $key", "$key is a counter"),
    (
        "create/declare? a? counter/g-counter/pn-counter $key = $number",
        "$key is a counter with $number",
    ),
    ("$key is a counter starting_at/starting_with/at/= $number", "$key is a counter with $number"),
    ("$key is a g-counter/pn-counter", "$key is a counter"),
    ("create/declare a/an? set/or-set $key", "$key is a set"),
    ("$key is an empty_set/or-set/add-wins_set", "$key is a set"),
    ("enable/use/turn_on/switch_on/activate? $rest", "with $rest"),
    ("turn/switch? $rest is/=? on/enabled", "with $rest"),
    // Wordings that need two lines.
    (
        "a? cluster_of/cluster_with? $number nodes/servers ,? with/and? $letter:n/r/w = $rest",
        "nodes $number AND $letter=$rest",
    ),
    ("nodes $number ,? with/and? $letter:n/r/w = $rest", "nodes $number AND $letter=$rest"),
    ("leave/remove/forget/decommission $node and/, $node2", "leave $node AND leave $node2"),
    // Wordings with two meanings.
    ("$number nodes/servers ,? $nodes", "nodes $nodes OR nodes $number"),
    (
        "$name reads/gets $key at/on $node",
        "$name reads $key via $node OR $name reads $key from $node",
    ),
    (
        "$name writes/puts $key = $value at/on/to $node",
        "$name writes $key = $value via $node OR $name writes $key = $value, only to $node",
    ),
    ("$name puts $value in/into $key", "$name writes $key = $value OR $name adds $value to $key"),
    ("$label removes $label2", "leave $label2 OR $label deletes $label2"),
    ("$name removes $key", "$name deletes $key OR $name removes $key from …"),
    ("remove $name", "leave $name OR Ann deletes $name"),
    ("$node is/becomes unreachable/unavailable", "crash $node OR isolate $node"),
    (
        "$node is/was lost/gone/stolen/destroyed for_good/forever/permanently?",
        "crash $node OR leave $node",
    ),
    ("$node rejoins/returns the_cluster?", "restart $node OR heal"),
    (
        "the? network? partition/split between $node and $node2",
        "partition others | $node OR partition others | $node2",
    ),
];
