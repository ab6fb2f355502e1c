/* One exclusive right, such as the right to write to a mirror alone (rules 1 to 3 in
   doc/internals/witness.md). The rights of a cluster do not depend on each other.

   There is no clock. A node may want the right at any time, and may boot between any two steps.
   Messages, writes to the witness, their results and writes to the disk are late or lost.
   Three things must hold:
     - at most one node owns the right;
     - a node never owns it while it lacks writes that its peer has made alone;
     - when the faults end, both nodes become idle, and the record names nobody.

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

/* Tenure */
#define UNSETTLED 0
#define IDLE 1
#define ASKING 2
#define PROMISED 3
#define RECORDED 4

byte record = NOBODY;
bool stale[2];                   /* the truth: the peer has written alone */
bool taking[2], giving[2];       /* such a write is on its way, and has the present revision */
bool awaited[2], acknowledged[2];

byte tenure[2];
byte promise[2], saved_promise[2];

/* The message that is on its way from each node is a set of these flags. */
#define IS_IDLE 1
#define OLD_REQUEST 2
#define REQUEST 4
#define GRANTS 8
byte sent[2];

/* The replacement. A node with the new id finds no record until the command has created it. */
bool has_new_id[2], checked[2];

hidden byte i, each, rounds, message;

#define owns(n) (tenure[n] >= PROMISED)
#define idle(n) (tenure[n] == IDLE)
#define bound(n) promise[n]
#define reads(n) (record != MISSING && !has_new_id[n])
#define may_give_back(n) (reads(n) && idle(n) && (record == n || BUG_ANYONE_GIVES_BACK))
#define may_promise(n) (idle(n) || BUG_UNSETTLED_PROMISES && tenure[n] == UNSETTLED)

inline store(name) {
  record = name;
  WHEN(!BUG_NO_REVISION)
    for (i : 0 .. 1) { taking[i] = false; giving[i] = false; awaited[i] = false }
  END_WHEN
}

inline ignore_result(n) { awaited[n] = false; acknowledged[n] = false }

/* The token of the request ends with it. */
inline become(n, next) {
  tenure[n] = next;
  WHEN(promise[1 - n]) promise[1 - n] = OLD END_WHEN;
  WHEN(saved_promise[1 - n]) saved_promise[1 - n] = OLD END_WHEN;
  WHEN(sent[n] & REQUEST) sent[n] = sent[n] & ~REQUEST | OLD_REQUEST END_WHEN;
  WHEN(!BUG_OLD_GRANT_COUNTS) sent[1 - n] = sent[1 - n] & ~GRANTS END_WHEN
}

inline compose(n) {
  message = (idle(n) || BUG_BOOT_RELEASES_PEER && tenure[n] == UNSETTLED -> IS_IDLE : 0) |
            (tenure[n] == ASKING && !bound(n) || tenure[n] == PROMISED -> REQUEST : 0) |
            (promise[n] == PRESENT && (saved_promise[n] == PRESENT || BUG_GRANT_BEFORE_SAVE) -> GRANTS : 0)
}

inline dequeue(n) { message = sent[n]; sent[n] = 0 }

/* Rights::hear */
inline receive(n) {
  WHEN(message & IS_IDLE) promise[n] = NONE END_WHEN;
  WHEN(tenure[n] == ASKING && (message & GRANTS)) tenure[n] = PROMISED END_WHEN;
  WHEN((message & (REQUEST | OLD_REQUEST)) && may_promise(n))
    promise[n] = (message & REQUEST -> PRESENT : OLD);
    WHEN(!BUG_RESULT_OUTLASTS_PROMISE) ignore_result(n) END_WHEN
  END_WHEN
}

inline see_copies_in_sync(n) {
  stale[0] = false; stale[1] = false; become(n, IDLE)
}

inline boot(n) {
  become(n, (BUG_BOOT_IS_IDLE -> IDLE : UNSETTLED)); ignore_result(n);
  promise[n] = saved_promise[n]
}

/* The nodes are together, and neither wants the right. This must work from every state. */
inline recover() {
  for (rounds : 0 .. 1) {
    for (each : 0 .. 1) {
      ignore_result(each); see_copies_in_sync(each);
      if :: rounds == 0 -> dequeue(1 - each) :: else -> compose(1 - each) fi;
      WHEN(BUG_PROMISE_STAYS) message = message & ~IS_IDLE END_WHEN;
      receive(each); saved_promise[each] = promise[each];
      WHEN(may_give_back(each)) store(NOBODY) END_WHEN
    }
  };
  for (each : 0 .. 1) { assert(idle(each) && !bound(each) && !(reads(each) && record == each)) }; skip
}

active [2] proctype guard() {
end:
  do
  :: d_step { owns(self) ->
       assert(!owns(peer) && !stale[self]);
       assert(!(REACH_LONE_BOOT && tenure[self] == RECORDED && tenure[peer] == UNSETTLED && stale[peer]));
       assert(!(REACH_PROMISE_WITHOUT_RECORD && tenure[self] == PROMISED && record == MISSING));
       printf("node %d writes alone\n", self); stale[peer] = true }
  :: d_step { printf("node %d boots\n", self); boot(self) }
  :: d_step { self == 0 -> printf("the faults end\n"); recover() }

  /* Wishes */
  :: d_step { tenure[self] <= IDLE -> printf("node %d wants the right\n", self); tenure[self] = ASKING }
  :: d_step { tenure[self] == ASKING -> printf("the wish of node %d ends\n", self); become(self, UNSETTLED) }
  :: d_step { !idle(self) -> printf("node %d sees both copies in sync\n", self); see_copies_in_sync(self) }

  /* The record */
  :: d_step { reads(self) && !acknowledged[self] &&
              (tenure[self] == PROMISED ||
               tenure[self] == ASKING && record != peer && (!bound(self) || BUG_BOUND_NODE_TAKES)) ->
       printf("node %d sends its name\n", self); taking[self] = true; awaited[self] = true }
  :: d_step { taking[self] -> printf("the record names node %d\n", self);
       acknowledged[self] = awaited[self]; awaited[self] = false; taking[self] = false; store(self) }
  :: d_step { acknowledged[self] || BUG_READ_IS_ENOUGH && record == self ->
       printf("node %d gets the result\n", self); acknowledged[self] = false;
       WHEN((tenure[self] == ASKING || tenure[self] == PROMISED) && (!bound(self) || BUG_BOUND_NODE_TAKES))
         become(self, RECORDED)
       END_WHEN }
  :: d_step { acknowledged[self] -> printf("the call of node %d times out\n", self); ignore_result(self) }
  :: d_step { may_give_back(self) || BUG_OWNER_GIVES_BACK && tenure[self] == RECORDED && !stale[peer] ->
       printf("node %d sends \"nobody\"\n", self); ignore_result(self); giving[self] = true }
  :: d_step { giving[self] -> printf("the record names nobody\n"); giving[self] = false; store(NOBODY) }

  /* Promises */
  :: d_step { saved_promise[self] != promise[self] ->
       printf("node %d saves its promises\n", self); saved_promise[self] = promise[self] }
  /* A message that is lost is one that was not sent. */
  :: d_step { !sent[self] -> compose(self); printf("node %d sends flags %d\n", self, message); sent[self] = message }
  :: d_step { dequeue(peer); printf("node %d receives flags %d\n", self, message); receive(self) }
#if BUG_MESSAGES_OVERTAKE
  :: d_step { compose(peer); printf("node %d receives flags %d early\n", self, message); receive(self) }
#endif

#if REPLACEMENT
  :: d_step { self == 0 -> printf("the record is wiped\n"); store((BUG_MISSING_IS_NOBODY -> NOBODY : MISSING)) }
  /* The command's first check may be out of date at once, so the model leaves it out. */
  :: d_step { !has_new_id[self] -> printf("node %d gets the new id\n", self);
       has_new_id[self] = true;
       WHEN(!BUG_RESULT_OUTLASTS_ID) ignore_result(self) END_WHEN }
  :: d_step { (has_new_id[0] && has_new_id[1] || BUG_ONLY_FIRST_CHECK) && idle(self) ->
       printf("the command finds node %d idle\n", self); checked[self] = true }
  :: d_step { self == 0 && checked[0] && checked[1] && has_new_id[0] && has_new_id[1] ->
       printf("the command creates the record\n");
       assert(!(REACH_NEW_RECORD && record == MISSING));
       store(NOBODY);
       for (i : 0 .. 1) { has_new_id[i] = false; checked[i] = false }; skip }
#endif
  od
}
