/* The interlock's rules for promotion, for changed definitions and for the end of maintenance.

   There are two machines in one whole group, one service with an old and a new definition, and two
   operations in flight in any order. The planner is hostile outside of maintenance. In maintenance,
   an administrator moves, promotes and redefines the service by hand, but keeps its limits.

   An agent is blind if its definition does not fit the running service: its probe finds nothing,
   and its stop succeeds without an effect. At least one of the two definitions fits, and the old one
   may stop fitting at any time if the new one does. What is started by hand on another machine fits
   the configured definition.

   With PROMOTABLE=1, both machines may run the service and one may be promoted. Each BUG_ option
   breaks one rule. A definition is a bit, and a set of definitions is a mask. */

#define self _pid
#define OLD 1
#define NEW 2
#define ACTIVE 1
#define PROMOTED 2
#define LIMITED (PROMOTABLE + 1)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

mtype = { start, promote, demote, stop, probe };

/* The world. */
byte role[2], fits[2];
byte configured = OLD;
bit maintenance;

/* The ledger. A stop or probe uses `first`, and `others` have yet to be ruled out. */
byte level[2], first[2], others[2];
bit unprobed[2];  /* since the end of maintenance */

/* The operations in flight. `shown` is the role that the result reports. */
mtype task[2];
bit machine[2], finished[2], failed[2], counts[2];
byte definition[2], shown[2];

#define HERE machine[self]
#define RAISES(slot) (task[slot] == start || (task[slot] == promote && !BUG_PROMOTION_NOT_PINNED))
#define PINNED(where) ((RAISES(0) && machine[0] == where) || (RAISES(1) && machine[1] == where))
#define PASSES(where, wanted) (wanted < LIMITED || level[1 - where] < LIMITED)
#define MAY_ACT (!task[self] && !maintenance)
#define BY_HAND (self == 0 && maintenance && !task[0] && !task[1])
#define SEES (fits[HERE] & definition[self])

inline void_proofs(where) {
  counts[0] = (counts[0] && machine[0] != where);
  counts[1] = (counts[1] && machine[1] != where)
}

inline order(what, where) {
  printf("%e is ordered on machine %d\n", what, where);
  task[self] = what; HERE = where;
  definition[self] = (level[where] -> first[where] : configured)
}

inline order_raise(what, where, wanted) {
  void_proofs(where);
  WHEN(!level[where]) first[where] = configured END_WHEN;
  WHEN(level[where] < wanted) level[where] = wanted END_WHEN;
  order(what, where)
}

inline order_proof(what, where) { counts[self] = !PINNED(where); order(what, where) }

inline add_configured(where) {
  WHEN(level[where] && first[where] != configured && !BUG_ONLY_OLD_DEFINITION)
    others[where] = configured
  END_WHEN
}

inline run_agent() {
  finished[self] = 1;
  if
  :: task[self] == start && !role[HERE] -> role[HERE] = ACTIVE; fits[HERE] = definition[self]
  :: task[self] == promote && role[HERE] -> role[HERE] = PROMOTED
  :: task[self] == demote && SEES -> role[HERE] = ACTIVE; shown[self] = ACTIVE
  :: task[self] == demote && !SEES -> failed[self] = 1
  :: task[self] == stop && SEES -> role[HERE] = 0; fits[HERE] = 0
  :: task[self] == probe && SEES -> shown[self] = role[HERE]
  :: else
  fi;
  assert(role[0] < LIMITED || role[1] < LIMITED)
}

inline deliver_result() {
  printf("result of %e on machine %d: role %d, failed %d\n", task[self], HERE, shown[self], failed[self]);
  WHEN(task[self] == demote && BUG_FAILED_DEMOTION_LOWERS) failed[self] = 0; shown[self] = ACTIVE END_WHEN;
  WHEN(counts[self] && !failed[self] && shown[self] < level[HERE])
    if
    :: !shown[self] && others[HERE] && !BUG_ONE_DEFINITION_RELEASES ->
       first[HERE] = others[HERE]; others[HERE] = 0;
       WHEN(BUG_BLIND_STOP_DEMOTES) level[HERE] = ACTIVE END_WHEN;
       WHEN(!BUG_PROOF_OUTLASTS_DEFINITION) void_proofs(HERE) END_WHEN
    :: else -> level[HERE] = shown[self]
    fi;
    WHEN(!level[HERE]) first[HERE] = 0; others[HERE] = 0 END_WHEN
  END_WHEN;
  WHEN(task[self] == probe && shown[self] > level[HERE])
    WHEN(!level[HERE]) first[HERE] = definition[self] END_WHEN;
    level[HERE] = shown[self]
  END_WHEN;
  task[self] = 0; HERE = 0; finished[self] = 0; failed[self] = 0; counts[self] = 0;
  definition[self] = 0; shown[self] = 0
}

/* The claim says nothing about the time of the maintenance until a probe has been ordered. */
inline suspect(where) {
  WHEN(!level[where] && !BUG_MAINTENANCE_ENDS_UNPROBED) level[where] = ACTIVE; first[where] = configured END_WHEN;
  WHEN(level[where] && !BUG_ROLE_OUTLASTS_MAINTENANCE) level[where] = LIMITED END_WHEN;
  unprobed[where] = (level[where] > 0 && !BUG_STOP_BEFORE_PROBE)
}

#define STEPS_ON(where) \
  :: d_step { MAY_ACT && PASSES(where, ACTIVE) -> order_raise(start, where, ACTIVE) } \
  :: d_step { MAY_ACT && PROMOTABLE && PASSES(where, PROMOTED) -> order_raise(promote, where, PROMOTED) } \
  :: d_step { MAY_ACT && PROMOTABLE -> order_proof(demote, where) } \
  :: d_step { MAY_ACT -> order_proof(stop, where); WHEN(unprobed[where]) counts[self] = 0 END_WHEN } \
  :: d_step { !task[self] -> add_configured(where); unprobed[where] = 0; order_proof(probe, where) } \
  /* A monitor has found the service with the other definition, which the next stop then uses. */ \
  :: d_step { self == 0 && (others[where] & fits[where]) -> \
       others[where] = first[where]; first[where] = OLD + NEW - first[where]; void_proofs(where) } \
  :: d_step { self == 0 && fits[where] == OLD + NEW -> fits[where] = NEW } \
  :: d_step { BY_HAND -> role[where] = 0; fits[where] = 0 } \
  :: d_step { BY_HAND && (PROMOTABLE || !role[1 - where]) -> role[where] = ACTIVE; fits[where] = configured } \
  :: d_step { BY_HAND && PROMOTABLE && role[where] && role[1 - where] < PROMOTED -> role[where] = PROMOTED } \
  :: d_step { BY_HAND && fits[where] == NEW -> fits[where] = OLD + NEW }

active [2] proctype operation() {
  do
  STEPS_ON(0)
  STEPS_ON(1)
  :: d_step { task[self] && !finished[self] -> run_agent() }
  :: d_step { task[self] && !finished[self] -> finished[self] = 1; failed[self] = 1 }
  :: d_step { finished[self] -> deliver_result() }
  :: d_step { self == 0 && !maintenance -> maintenance = 1 }
  :: d_step { BY_HAND && (!role[0] || level[0]) && (!role[1] || level[1]) -> configured = NEW }
  :: d_step { BY_HAND -> maintenance = 0; suspect(0); suspect(1) }
  od
}
