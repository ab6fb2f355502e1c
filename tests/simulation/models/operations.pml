/* The interlock's rules for operations: when may a claim be dropped?

   There are three machines in one whole group, one service, and two operations in flight in any
   order. The planner is hostile. The service must never run twice. The faults may end at any time,
   and at most three successful stops must then let a start pass, without a fencing.

   Each BUG_ option breaks one rule. A machine is a bit, and a set of machines is a mask. */

#define self _pid
#define COUNT(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1))
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi
#define ANY_SLOT(test) (test(0) || test(1))

mtype = { start, stop, probe, migrate_to, migrate_from, ordered, executing, finished };

/* The world. The transfer of a migration can outlive its agent. */
byte running, transfer_source, transfer_target;

/* The ledger, with the last migration. */
byte claims, source, target;
bit handed_over;       /* migrate_to has succeeded */

/* The operations in flight. The phase of a free slot is 0. */
mtype task[2], phase[2];
byte machine[2], destination[2];
bool succeeded[2];     /* of a probe: it has found nothing */
bool may_release[2];   /* it was ordered after the last pin ended */

bit repairing, repaired;
byte repair_stops;
hidden byte each;

#define IN_USE(slot) (phase[slot] != 0)
#define ACTIVATES(slot) (task[slot] == start || task[slot] == migrate_to || task[slot] == migrate_from)
#define OCCUPIES_EXECUTOR(slot) (phase[slot] == executing && machine[slot] == machine[self])
#define PINS(slot, where) (ACTIVATES(slot) && (machine[slot] == where || destination[slot] == where))
#define AWAITS_TRANSFER(where) (target == where && !handed_over)
#define PINNED(where) (PINS(0, where) || PINS(1, where) || (AWAITS_TRANSFER(where) && !BUG_FAILED_MIGRATION_UNPINS))
#define GATE(where) (!(claims & ~where) || (BUG_OWN_CLAIM_PERMITS && (claims & where)))
#define ARRIVAL_GATE(where) (GATE(where) || (target == where && handed_over && !(claims & ~where & ~source)))
#define MAY_ORDER (!IN_USE(self) && !repairing)
#define MAY_REPAIR (self == 0 && repairing && !repaired && !ANY_SLOT(IN_USE))

inline free_slot(slot) {
  task[slot] = 0; phase[slot] = 0; machine[slot] = 0; destination[slot] = 0;
  succeeded[slot] = false; may_release[slot] = false
}

inline take_claim(where) {
  claims = claims | where;
  for (each : 0 .. 1) {
    WHEN(machine[each] == where && !BUG_EARLIER_PROBE_RELEASES) may_release[each] = false END_WHEN
  }
}

inline drop_claim(where) {
  claims = claims & ~where;
  WHEN(where == source || where == target) source = 0; target = 0; handed_over = false END_WHEN
}

inline end_transfer() { transfer_source = 0; transfer_target = 0 }

inline order(what, where) {
  printf("%e is ordered on machine %d\n", what, where);
  task[self] = what; machine[self] = where; phase[self] = ordered
}

inline order_release(what, where) {
  may_release[self] = (!PINNED(where) || BUG_NO_PINS);
  order(what, where)
}

inline order_migration(from, to) {
  MAY_ORDER && claims == from && (!ANY_SLOT(ACTIVATES) || BUG_MIGRATION_WHILE_PINNED) ->
  take_claim(from);
  WHEN(!BUG_TARGET_NOT_CLAIMED) take_claim(to) END_WHEN;
  source = from; target = to; handed_over = false;
  order(migrate_to, from); destination[self] = to
}

/* A migration is assumed to end when either machine is reset. */
inline fence(where) {
  printf("machine %d is fenced\n", where);
  running = running & ~where;
  WHEN(transfer_source == where || transfer_target == where) end_transfer() END_WHEN;
  for (each : 0 .. 1) {
    WHEN(machine[each] == where) free_slot(each) END_WHEN;
    WHEN(destination[each] == where) destination[each] = 0 END_WHEN
  };
  if
  :: BUG_FENCING_KEEPS_PIN -> claims = claims & ~where
  :: else -> drop_claim(where)
  fi
}

inline repair(where) {
  MAY_REPAIR && !GATE(1) && (claims & where) && !AWAITS_TRANSFER(where) && !BUG_NO_REPAIR ->
  repair_stops++;
  assert(repair_stops <= 3);
  order_release(stop, where)
}

/* A probe looks now and reports later. */
inline begin_agent() {
  printf("%e begins on machine %d\n", task[self], machine[self]);
  phase[self] = executing;
  if
  :: task[self] == start || task[self] == migrate_from -> running = running | machine[self]
  :: task[self] == probe -> succeeded[self] = !(running & machine[self])
  :: task[self] == migrate_to && (running & machine[self]) && destination[self] ->
     transfer_source = machine[self]; transfer_target = destination[self]
  :: else
  fi;
  assert(COUNT(running) <= 1)
}

inline finish_agent() {
  phase[self] = finished;
  WHEN(task[self] == stop)
    running = running & ~machine[self];
    WHEN(transfer_source == machine[self]) end_transfer() END_WHEN
  END_WHEN;
  WHEN(task[self] != probe) succeeded[self] = true END_WHEN
}

inline deliver_result() {
  printf("result of %e on machine %d: %d\n", task[self], machine[self], succeeded[self]);
  if
  :: !ACTIVATES(self) && succeeded[self] && may_release[self] -> drop_claim(machine[self])
  :: task[self] == probe && !succeeded[self] -> claims = claims | machine[self]
  :: task[self] == migrate_to && succeeded[self] && target && target == destination[self] -> handed_over = true
  :: else
  fi;
  free_slot(self)
}

#define STEPS_ON(where, second, third) \
  :: d_step { MAY_ORDER && GATE(where) -> take_claim(where); order(start, where) } \
  :: d_step { MAY_ORDER && ARRIVAL_GATE(where) -> take_claim(where); order(migrate_from, where) } \
  :: d_step { MAY_ORDER -> order_release(stop, where) } \
  :: d_step { MAY_ORDER -> order_release(probe, where) } \
  :: d_step { order_migration(where, second) } \
  :: d_step { order_migration(where, third) } \
  :: d_step { self == 0 && !repairing -> fence(where) } \
  :: d_step { repair(where) }

active [2] proctype operation() {
  do
  STEPS_ON(1, 2, 4)
  STEPS_ON(2, 1, 4)
  STEPS_ON(4, 1, 2)
  :: d_step { phase[self] == ordered && !ANY_SLOT(OCCUPIES_EXECUTOR) -> begin_agent() }
  :: d_step { phase[self] == executing && !(task[self] == migrate_to && (running & machine[self])) -> finish_agent() }
  /* The agent fails or times out, or its result is lost and the executor says that it has ended. */
  :: d_step { phase[self] == executing && (!repairing || task[self] == migrate_to) ->
       printf("%e fails\n", task[self]); phase[self] = finished; succeeded[self] = false }
  :: d_step { phase[self] == finished -> deliver_result() }
  :: d_step { self == 0 && transfer_source ->
       printf("the service arrives on machine %d\n", transfer_target);
       running = running & ~transfer_source | transfer_target; end_transfer();
       assert(COUNT(running) <= 1) }
  :: d_step { BUG_OTHER_PARAMETERS_RELEASE && phase[self] == executing && task[self] == probe -> succeeded[self] = true }
  :: d_step { BUG_DC_TIMEOUT_UNPINS && IN_USE(self) && !ACTIVATES(self) && !target -> may_release[self] = true }
  :: d_step { self == 0 && !repairing -> repairing = true }
  :: d_step { MAY_REPAIR && GATE(1) -> running = running | 1; assert(running == 1); repaired = true }
  /* A repair that cannot go on shows as an invalid end state. */
  :: repaired -> break
  od
}
