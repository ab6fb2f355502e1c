/* Which node may go on alone (rules 1 to 3 and 5 in doc/internals/witness.md).

   There is no clock. A node may want to be sole at any time, and may boot between any two steps.
   Messages, writes to the witness, their results and writes to the disk are late or lost.
   Three things must hold:
     - at most one node is sole;
     - a node is never sole while it lacks writes that its peer has made alone;
     - when the faults end, both nodes become clear, and the record names nobody.

   A write with an old revision has no effect. The model therefore reads the record in the step
   that sends a write, and drops all other writes when one takes effect.

   Options:
     REPLACEMENT  the record can be wiped, and an administrator can replace the witness
   doc/internals/models.md explains the other options. */

#define self _pid
#define peer (1 - _pid)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

#define NOBODY 2
#define MISSING 3
/* A token is compared only with the present request of the node that has made it. */
#define NONE 0
#define OLD 1
#define PRESENT 2

byte record = NOBODY;
bool stale[2];                   /* the truth: the peer has written alone */
bool taking[2], giving[2];       /* such a write is on its way, and has the present revision */
bool awaited[2], acknowledged[2];

/* BootMemory and Promises. */
bool holds[2], requests[2], granted[2], owed[2], unsettled[2];
byte waiver[2], saved_waiver[2];
/* What an unsettled node has seen at any time since its boot. */
bool saw_other_name[2], saw_no_waiver[2];

/* The message that is on its way from each node is a set of these flags. */
#define IS_CLEAR 1
#define OLD_REQUEST 2
#define REQUEST 4
#define GRANTS 8
#define HAS_NOT_WAIVED 16
byte sent[2];

/* The replacement. A node with the new id finds no record until the command has created it. */
bool has_new_id[2], checked[2];

hidden byte i, each, rounds, message;

#define sole(n) (holds[n] || granted[n])
#define owes(n) (owed[n] || unsettled[n])
#define clear(n) (!sole(n) && (!owes(n) || BUG_DEBTOR_IS_CLEAR) && (!requests[n] || BUG_REQUESTER_IS_CLEAR))
#define bound(n) (waiver[n] || saved_waiver[n] && !BUG_WAIVER_ENDS_BEFORE_ERASURE)
#define reads(n) (record != MISSING && !has_new_id[n])
#define may_give_back(n) (reads(n) && clear(n) && (record == n || BUG_ANYONE_GIVES_BACK))

inline store(name) {
  record = name;
  WHEN(!BUG_NO_REVISION)
    for (i : 0 .. 1) { taking[i] = false; giving[i] = false; awaited[i] = false }
  END_WHEN
}

inline ignore_result(n) { awaited[n] = false; acknowledged[n] = false }

inline settle(n) { unsettled[n] = false; saw_other_name[n] = false; saw_no_waiver[n] = false }

inline end_request(n) {
  requests[n] = false; granted[n] = false;
  WHEN(waiver[1 - n]) waiver[1 - n] = OLD END_WHEN;
  WHEN(saved_waiver[1 - n]) saved_waiver[1 - n] = OLD END_WHEN;
  WHEN(sent[n] & REQUEST) sent[n] = sent[n] & ~REQUEST | OLD_REQUEST END_WHEN;
  WHEN(!BUG_OLD_GRANT_COUNTS) sent[1 - n] = sent[1 - n] & ~GRANTS END_WHEN
}

inline compose(n) {
  message = (clear(n) -> IS_CLEAR : 0) | (requests[n] -> REQUEST : 0) |
            (waiver[n] == PRESENT && (saved_waiver[n] == PRESENT || BUG_GRANT_BEFORE_SAVE) -> GRANTS : 0) |
            (!waiver[n] -> HAS_NOT_WAIVED : 0)
}

inline dequeue(n) { message = sent[n]; sent[n] = 0 }

/* Guard::follow_waivers */
inline receive(n) {
  WHEN(requests[n] && (message & GRANTS)) granted[n] = true END_WHEN;
  WHEN(message & IS_CLEAR) waiver[n] = NONE END_WHEN;
  WHEN((message & (REQUEST | OLD_REQUEST)) && (waiver[n] || clear(n)))
    waiver[n] = (message & REQUEST -> PRESENT : OLD);
    WHEN(!BUG_RESULT_OUTLASTS_WAIVER) ignore_result(n) END_WHEN
  END_WHEN;
  WHEN(unsettled[n] && (message & HAS_NOT_WAIVED)) saw_no_waiver[n] = true END_WHEN
}

inline stop_wanting(n) {
  WHEN(!owes(n)) holds[n] = false; granted[n] = false END_WHEN;
  WHEN(!granted[n] && !BUG_REQUEST_STAYS) end_request(n) END_WHEN
}

inline see_mirrors_current(n) { stale[0] = false; stale[1] = false; owed[n] = false; settle(n) }

inline boot(n) {
  holds[n] = false; owed[n] = false; end_request(n); ignore_result(n);
  waiver[n] = saved_waiver[n];
  settle(n); unsettled[n] = !BUG_BOOT_ENDS_DEBTS
}

/* The nodes are together, and neither wants to be sole. This must work from every state. */
inline recover() {
  for (rounds : 0 .. 1) {
    for (each : 0 .. 1) {
      ignore_result(each); see_mirrors_current(each); stop_wanting(each);
      if :: rounds == 0 -> dequeue(1 - each) :: else -> compose(1 - each) fi;
      receive(each); saved_waiver[each] = waiver[each];
      WHEN(may_give_back(each)) store(NOBODY) END_WHEN
    }
  };
  for (each : 0 .. 1) { assert(clear(each) && !bound(each) && !(reads(each) && record == each)) }; skip
}

active [2] proctype guard() {
end:
  do
  :: d_step { sole(self) ->
       assert(!sole(peer) && !stale[self]);
       assert(!(REACH_LONE_BOOT && holds[self] && unsettled[self] && stale[peer]));
       assert(!(REACH_WAIVER_WITHOUT_RECORD && granted[self] && record == MISSING));
       printf("node %d writes alone\n", self); owed[self] = !unsettled[self]; stale[peer] = true }
  :: d_step { printf("node %d boots\n", self); boot(self) }
  :: d_step { self == 0 -> printf("the faults end\n"); recover() }

  /* The record */
  :: d_step { reads(self) && !holds[self] && !acknowledged[self] &&
              (granted[self] || record != peer && (!bound(self) || BUG_WAIVED_NODE_TAKES)) ->
       printf("node %d sends its name\n", self); taking[self] = true; awaited[self] = true }
  :: d_step { taking[self] -> printf("the record names node %d\n", self);
       acknowledged[self] = awaited[self]; awaited[self] = false; taking[self] = false; store(self) }
  :: d_step { acknowledged[self] || BUG_READ_IS_ENOUGH && record == self && !bound(self) ->
       printf("node %d gets the result\n", self); acknowledged[self] = false;
       holds[self] = !waiver[self] || BUG_WAIVED_NODE_TAKES }
  :: d_step { acknowledged[self] -> printf("the call of node %d times out\n", self); ignore_result(self) }
  :: d_step { may_give_back(self) || BUG_SOLE_WHILE_GIVING_BACK && holds[self] && !owes(self) ->
       printf("node %d sends \"nobody\"\n", self); ignore_result(self); giving[self] = true }
  :: d_step { giving[self] -> printf("the record names nobody\n"); giving[self] = false; store(NOBODY) }

  /* Waivers */
  :: d_step { !sole(self) && !bound(self) && !requests[self] ->
       printf("node %d wants a waiver\n", self); requests[self] = true }
  :: d_step { saved_waiver[self] != waiver[self] ->
       printf("node %d saves its promises\n", self); saved_waiver[self] = waiver[self] }
  /* A message that is lost is one that was not sent. */
  :: d_step { !sent[self] -> compose(self); printf("node %d sends flags %d\n", self, message); sent[self] = message }
  :: d_step { dequeue(peer); printf("node %d receives flags %d\n", self, message); receive(self) }
#if BUG_MESSAGES_OVERTAKE
  :: d_step { compose(peer); printf("node %d receives flags %d early\n", self, message); receive(self) }
#endif

  /* Debts */
  :: d_step { owes(self) -> printf("node %d sees current mirrors\n", self); see_mirrors_current(self) }
  :: d_step { unsettled[self] && reads(self) && record != self ->
       printf("node %d reads the record\n", self); saw_other_name[self] = true }
  :: d_step { unsettled[self] && !sole(self) && (saw_other_name[self] || BUG_SETTLES_WITHOUT_RECORD) &&
              (saw_no_waiver[self] || BUG_SETTLES_WITHOUT_PEER) ->
       printf("node %d concludes that it was not sole\n", self); settle(self) }
  :: d_step { holds[self] || requests[self] -> printf("the wish of node %d ends\n", self); stop_wanting(self) }

#if REPLACEMENT
  :: d_step { self == 0 -> printf("the record is wiped\n"); store((BUG_MISSING_IS_NOBODY -> NOBODY : MISSING)) }
  /* The command's first check may be out of date at once, so the model leaves it out. */
  :: d_step { !has_new_id[self] -> printf("node %d gets the new id\n", self);
       has_new_id[self] = true; saw_other_name[self] = false;
       WHEN(!BUG_RESULT_OUTLASTS_ID) ignore_result(self) END_WHEN }
  :: d_step { (has_new_id[0] && has_new_id[1] || BUG_ONLY_FIRST_CHECK) && clear(self) ->
       printf("the command finds node %d clear\n", self); checked[self] = true }
  :: d_step { self == 0 && checked[0] && checked[1] && has_new_id[0] && has_new_id[1] ->
       printf("the command creates the record\n");
       assert(!(REACH_NEW_RECORD && record == MISSING));
       store(NOBODY);
       for (i : 0 .. 1) { has_new_id[i] = false; checked[i] = false }; skip }
#endif
  od
}
