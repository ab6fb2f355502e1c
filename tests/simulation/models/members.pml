/* The interlock's rules for members: which machines can be trusted not to run a service?

   There are NODES cluster nodes and one service. The planner is hostile: it orders any operation
   at any time. Splits, resets and crashes are unlimited. The service must never run twice.

   Options:
     TWO_NODE   every partition has quorum
     ARBITER    any one partition at a time has quorum, as with a quorum device
     REMOTE     there is also a remote node, which remembers nothing
     RIGHTS     a group that is not whole may restart and move the service
     SILENT     a node whose controller has died keeps a valid row while it stays in the ring
     LOSSLESS   all members of a ring get its last messages
   Each BUG_ option breaks one rule. Sets of machines are bit masks. */

#define self _pid
#define BIT(node) (1 << (node))
#define ME BIT(self)
#define ALL_NODES (BIT(NODES) - 1)
#define REMOTE_NODE BIT(NODES)
#define COUNT(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1) + ((set) >> 3 & 1))
#define ADD(set, more) set = set | (more)
#define REMOVE(set, less) set = set & ~(less)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi
#define FOR_EACH(set) for (each : 0 .. NODES - 1) { WHEN((set) & BIT(each))
#define END_FOR END_WHEN }; skip

/* The world. */
byte running;          /* the machines on which the service really runs */
byte ring[NODES];      /* the nodes that have not left this node's last ring */
byte receiving;        /* the nodes whose ring is intact and that have missed no message */
byte quorate;

/* The claims files, which outlast a controller but not a reset. */
byte own_claim, own_right;
byte has_copy, copy_down[NODES], copy_claims[NODES];

/* The memory of each controller. It has no members while it does not run. */
byte members[NODES], down[NODES], silent[NODES], claims[NODES], rights[NODES];
byte unsaved;          /* the nodes that know of a start that still waits for ClaimsSaved */
byte fenced[NODES];    /* the targets of successful fencings whose results are on their way */

/* The choices for the next round. They are 0 between steps. */
byte group, stays_silent;
bit arbiter_agrees;

hidden byte each, continues, has_quorum, new_down, new_claims, new_rights, new_fenced;

#define RECEIVES (receiving & ME)
#define RECEIVERS (members[self] & receiving)
#define ALL_KNOWN(node) ((members[node] | down[node] | silent[node]) == ALL_NODES)
#define WHOLE(node) (ALL_KNOWN(node) && (quorate & BIT(node)))
#define MAY_SAVE(node) (WHOLE(node) || (BUG_COPY_WITHOUT_QUORUM && ALL_KNOWN(node)))
/* Every member has sent ClaimsSaved. A change of members ends the wait without a start. */
#define ALL_SAVED (RECEIVERS == members[self])
/* Of two nodes, neither can be declared down by a third, so quorum adds nothing to a fencing. */
#define FENCING_NEEDS_QUORUM (NODES > 2 && !BUG_TWO_NODE_RULE_FOR_THREE)

inline run_on(machine) {
  ADD(running, machine);
  assert(COUNT(running) <= 1)
}

inline save_copy(node) {
  WHEN(MAY_SAVE(node))
    ADD(has_copy, BIT(node));
    copy_down[node] = down[node];
    copy_claims[node] = claims[node] & (down[node] | REMOTE_NODE)
  END_WHEN
}

inline erase_copy() {
  REMOVE(has_copy, ME); copy_down[self] = 0; copy_claims[self] = 0
}

/* The next round replaces the members' rows. Forgetting them now keeps the search small. */
inline stop_receiving(node) {
  REMOVE(receiving, BIT(node)); REMOVE(unsaved, BIT(node));
  WHEN(members[node] && !BUG_LOST_NODE_KEEPS_ROW)
    REMOVE(claims[node], members[node]);
    REMOVE(rights[node], members[node]);
    ring[node] = ring[node] & (members[node] | silent[node]);
    members[node] = ring[node] & ~silent[node] | BIT(node)
  END_WHEN
}

inline leave_rings(leavers) {
  FOR_EACH(ALL_NODES)
    WHEN(ring[each] & (leavers)) REMOVE(ring[each], leavers); stop_receiving(each) END_WHEN
  END_FOR
}

inline end_controller() {
  REMOVE(quorate, ME); REMOVE(receiving, ME); REMOVE(unsaved, ME);
  members[self] = 0; ring[self] = 0; down[self] = 0; silent[self] = 0;
  claims[self] = 0; rights[self] = 0; fenced[self] = 0
}

/* The nodes of `group` agree on a ledger: their own rows, and the rest from this node. Any member
   may be that node, so choosing the newest copy matters only for availability. */
inline round() {
  printf("round of set %d with the ledger of node %d\n", group, self);
  continues = ((ring[self] & ~silent[self] & group) == group);
  WHEN(!continues && !BUG_SILENT_AFTER_JOIN) stays_silent = 0 END_WHEN;
  has_quorum = (ARBITER -> arbiter_agrees : TWO_NODE || 2 * COUNT(group | stays_silent) > NODES);
  WHEN(has_quorum && !(quorate & ME) && FENCING_NEEDS_QUORUM && !BUG_FENCING_OUTLASTS_QUORUM)
    continues = false;
    WHEN(!BUG_SILENT_AFTER_JOIN) stays_silent = 0 END_WHEN
  END_WHEN;
  if
  :: has_quorum -> quorate = (ARBITER -> group : quorate | group)
  :: else -> REMOVE(quorate, group)
  fi;

  if
  :: continues || (BUG_UNSAVED_FENCING_OUTLASTS_JOIN && members[self]) ->
     new_down = down[self]; new_claims = claims[self]
  :: else ->
     new_down = copy_down[self]; new_claims = copy_claims[self];
     WHEN(REMOTE && !(has_copy & ME) && !BUG_UNKNOWN_REMOTE_IS_EMPTY)
       new_claims = REMOTE_NODE
     END_WHEN
  fi;
  WHEN(BUG_LOST_NODE_KEEPS_ROW) ADD(new_down, members[self]); ADD(new_claims, claims[self]) END_WHEN;
  REMOVE(new_down, group);
  new_claims = new_claims & (new_down | REMOTE_NODE) | own_claim & group | claims[self] & stays_silent;
  new_rights = own_right & group | rights[self] & stays_silent;
  if
  :: BUG_LATE_FENCING_COUNTS -> new_fenced = fenced[self]
  :: else -> new_fenced = (continues || BUG_ONLY_TARGET_VOIDS_FENCING -> fenced[self] & ~group & ~new_down : 0)
  fi;

  leave_rings(group | stays_silent);
  FOR_EACH(group)
    members[each] = group; ring[each] = group | stays_silent; silent[each] = stays_silent;
    down[each] = new_down; claims[each] = new_claims; rights[each] = new_rights;
    fenced[each] = new_fenced & ~BIT(each);
    WHEN(!BUG_JOINER_STAYS_DOWN) REMOVE(copy_down[each], group); REMOVE(copy_claims[each], group) END_WHEN
  END_FOR;
  ADD(receiving, group);
  group = 0; stays_silent = 0; arbiter_agrees = 0
}

/* Any reset may be the work of any group's fence device. */
inline reset() {
  printf("node %d is reset\n", self);
  leave_rings(ME); end_controller(); erase_copy();
  REMOVE(own_claim, ME); REMOVE(own_right, ME);
  WHEN(!BUG_FALSE_FENCING) REMOVE(running, ME) END_WHEN;
  FOR_EACH((FENCING_NEEDS_QUORUM -> quorate : ALL_NODES))
    WHEN(members[each] && !(down[each] & ~claims[each] & ME)) ADD(fenced[each], ME) END_WHEN
  END_FOR
}

inline learn_of_fencing(target) {
  RECEIVES && (fenced[self] & ~ring[self] & BIT(target)) ->
  printf("node %d learns that node %d was fenced\n", self, target);
  FOR_EACH(RECEIVERS)
    ADD(down[each], BIT(target)); REMOVE(claims[each], BIT(target)); REMOVE(fenced[each], BIT(target));
    save_copy(each)
  END_FOR
}

/* While a start waits, the dead controller may not have saved the end of its right. */
inline crash() {
  printf("the controller of node %d dies\n", self);
  FOR_EACH(ALL_NODES & ~ME)
    if
    :: SILENT && (receiving & BIT(each)) && (members[each] & ME) &&
       (!(unsaved & BIT(each)) || BUG_SILENT_WHILE_UNSAVED) ->
       REMOVE(unsaved, BIT(each)); REMOVE(members[each], ME); ADD(silent[each], ME)
    :: else -> WHEN(ring[each] & ME) REMOVE(ring[each], ME); stop_receiving(each) END_WHEN
    fi
  END_FOR;
  end_controller();
  WHEN(BUG_OWN_ROW_IN_MEMORY) REMOVE(own_claim, ME); REMOVE(own_right, ME) END_WHEN
}

inline say_goodbye() {
  printf("node %d says goodbye\n", self);
  WHEN(members[self] != ME && !BUG_LEAVER_KEEPS_COPY) erase_copy() END_WHEN;
  WHEN(!BUG_LEAVER_KEEPS_RIGHT) REMOVE(own_right, ME) END_WHEN;
  FOR_EACH(RECEIVERS & ~ME)
    REMOVE(members[each], ME); ADD(down[each], ME); REMOVE(rights[each], ME);
    claims[each] = claims[each] & ~ME | own_claim & ME;
    WHEN(has_copy & BIT(each))
      ADD(copy_down[each], ME);
      copy_claims[each] = copy_claims[each] & ~ME | own_claim & ME
    END_WHEN
  END_FOR;
  leave_rings(ME); end_controller()
}

inline take_claim(machine) {
  ADD(own_claim, machine & RECEIVERS);
  FOR_EACH(RECEIVERS) ADD(claims[each], machine); save_copy(each) END_FOR
}

inline take_right() {
  WHEN(RIGHTS)
    ADD(own_right, ME);
    FOR_EACH(RECEIVERS) ADD(rights[each], ME) END_FOR
  END_WHEN
}

/* A holder that misses the order keeps the right in its file, although the ledger has lost it. */
inline revoke_rights(holders) {
  REMOVE(own_right, (holders) & RECEIVERS);
  FOR_EACH(RECEIVERS) REMOVE(rights[each], holders) END_FOR
}

/* The gate for a start on this node. A right shows that the remote node runs nothing. */
#define OTHER_RIGHTS (rights[self] & ~ME)
#define HOLDERS_ARE_MEMBERS (!(rights[self] & ~members[self]) || BUG_RIGHT_TAKEN_FROM_SILENT)
#define MAY_RESTART ((rights[self] & ME) || (BUG_CLAIM_IS_RIGHT && (own_claim & ME)))
#define MAY_MOVE (OTHER_RIGHTS && ((has_copy & ME) || BUG_MOVE_WITHOUT_COPY))
#define MAY_START (!(claims[self] & ALL_NODES & ~ME) && HOLDERS_ARE_MEMBERS && \
                   (WHOLE(self) -> !(claims[self] & REMOTE_NODE) : MAY_RESTART || MAY_MOVE))
#define MUST_WAIT ((OTHER_RIGHTS && !BUG_MOVE_WITHOUT_WAITING) || ((unsaved & ME) && !BUG_START_OVERTAKES_UNSAVED))

inline start() {
  printf("a start is ordered on node %d\n", self);
  take_claim(ME);
  if
  :: MUST_WAIT && !ALL_SAVED -> revoke_rights(ALL_NODES & ~ME); ADD(unsaved, RECEIVERS)
  :: else -> revoke_rights(ALL_NODES & ~ME); take_right(); run_on(ME)
  fi
}

/* A successful stop, or a probe that finds nothing. The node saves nothing before it sends the
   result, so its file keeps the claim if it misses that message. */
inline stop(gets_result) {
  printf("the service stops on node %d\n", self);
  WHEN(WHOLE(self))
    WHEN(gets_result || !BUG_RIGHT_SAVED_WITH_RESULT) REMOVE(own_right, ME) END_WHEN;
    FOR_EACH(RECEIVERS) REMOVE(rights[each], ME) END_FOR
  END_WHEN;
  REMOVE(running, ME);
  FOR_EACH(RECEIVERS) REMOVE(claims[each], ME) END_FOR;
  if
  :: gets_result -> REMOVE(own_claim, ME)
  :: else -> stop_receiving(self)
  fi
}

/* An order ends only a right that has a claim, which then blocks other starts until the result. */
inline order_without_result(target) {
  RECEIVES && WHOLE(self) && (rights[self] & members[self] & BIT(target)) &&
  ((claims[self] & BIT(target)) || BUG_ORDER_ENDS_RIGHT_WITHOUT_CLAIM) ->
  printf("a stop or probe is ordered on node %d\n", target);
  revoke_rights(BIT(target))
}

#define MAY_START_REMOTELY (WHOLE(self) && !(claims[self] & ALL_NODES) && HOLDERS_ARE_MEMBERS && \
                            (!silent[self] || BUG_REMOTE_START_WHILE_SILENT) && \
                            (ALL_SAVED || BUG_REMOTE_START_WITHOUT_WAITING))

active [NODES] proctype cluster_node() {
end:
  do
  :: atomic {
       if
       :: group = ME
       :: group = ALL_NODES
#if NODES == 3
       :: group = ME | BIT((self + 1) % 3)
       :: group = ME | BIT((self + 2) % 3)
#endif
       fi;
#if ARBITER
       if :: arbiter_agrees = true :: skip fi;
#endif
#if SILENT
#define STILL_SILENT (silent[self] & ~group & (BUG_SILENT_OUTSIDE_RING -> ALL_NODES : ring[self]))
       if :: STILL_SILENT -> stays_silent = STILL_SILENT :: skip fi;
#endif
       d_step { round() }
     }
  :: d_step { reset() }
  :: d_step { learn_of_fencing((self + 1) % NODES) }
  :: d_step { learn_of_fencing((self + 2) % NODES) }
  :: d_step { members[self] -> crash() }
  :: d_step { RECEIVES -> say_goodbye() }
  :: d_step { RECEIVES && MAY_SAVE(self) ->
       printf("the group of node %d saves its copies\n", self);
       FOR_EACH(RECEIVERS) save_copy(each) END_FOR }
  :: d_step { RECEIVES && MAY_START -> start() }
  :: d_step { RECEIVES && (claims[self] & ME) -> stop(true) }
#if !LOSSLESS
  :: d_step { RECEIVES -> printf("node %d misses the rest of its ring\n", self); stop_receiving(self) }
#endif
#if RIGHTS
  :: d_step { !LOSSLESS && RECEIVES && (own_claim & ME) -> stop(false) }
  :: d_step { order_without_result(self) }
  :: d_step { order_without_result((self + 1) % NODES) }
  :: d_step { order_without_result((self + 2) % NODES) }
  :: d_step { RECEIVES && (running & ME) -> printf("a probe finds it on node %d\n", self); take_right() }
#endif
#if REMOTE
  :: d_step { RECEIVES && MAY_START_REMOTELY ->
       printf("node %d starts it on the remote node\n", self);
       take_claim(REMOTE_NODE); revoke_rights(ALL_NODES); run_on(REMOTE_NODE) }
  :: d_step { RECEIVES && (WHOLE(self) || (has_copy & ME) || BUG_REMOTE_RELEASE_WITHOUT_COPY) ->
       printf("node %d stops it on the remote node\n", self);
       REMOVE(running, REMOTE_NODE);
       FOR_EACH(RECEIVERS) REMOVE(claims[each], REMOTE_NODE); save_copy(each) END_FOR }
#endif
  od
}
