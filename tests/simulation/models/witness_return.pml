/* A node that the witness has fenced returns with its claims (rule 9 in doc/internals/witness.md).

   members.pml assumes that a fenced node was reset. This model has its rules for two nodes, but
   the fenced node only loses its lease. It keeps its ledger, its frozen service and its postponed
   start. The planner is hostile, and splits and boots are unlimited. The guards' messages are late
   or lost. Two things must hold:
     - the service never runs with a lease on both nodes;
     - when the faults end, neither guard goes on refusing its peer's lease.

   There is no clock: witness_lease.pml shows that a lease has ended when the fencing succeeds.
   doc/internals/models.md explains the options. */

#define self _pid
#define peer (1 - _pid)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

#define NOBODY 2
/* A token is compared only with the last one that its node has made. */
#define NONE 0
#define OLD 1
#define PRESENT 2
/* A node has a claim unless its service is STOPPED. */
#define STOPPED 0
#define ORDERED 1
#define RUNNING 2

/* The controllers and the executors. */
bool together = true;
bool fenced[2];        /* the result of a successful fencing is on its way to this node */
bool peer_is_down[2];  /* in this node's ledger */
byte service[2];

/* The guards. */
byte record = NOBODY;
bool sole[2], lease[2], must_reset[2];
bool deposed[2];       /* with the present token, which a boot may lose or bring back */
bool accepts[2];       /* the peer's present token */

/* The message that is on its way from each node. */
bool is_sent[2], sent_accepts[2];
byte sent_deposes[2];

hidden byte each, rounds;

#define serves(n) (service[n] == RUNNING && lease[n])

inline join() {
  together = true;
  WHEN(!BUG_LEDGER_OUTLASTS_JOIN) peer_is_down[0] = false; peer_is_down[1] = false END_WHEN;
  WHEN(!BUG_LATE_FENCING_COUNTS) fenced[0] = false; fenced[1] = false END_WHEN
}

inline boot(n) {
  printf("node %d boots\n", n);
  together = false; fenced[n] = false; peer_is_down[n] = false; service[n] = STOPPED;
  sole[n] = false; lease[n] = false; must_reset[n] = false; accepts[n] = false
}

inline send(n) {
  is_sent[n] = true; sent_accepts[n] = accepts[n]; sent_deposes[n] = (deposed[n] -> PRESENT : NONE)
}

/* Guard::on(const PeerMessage&) */
inline receive(n) {
  WHEN(sent_accepts[1 - n]) deposed[n] = false END_WHEN;
  WHEN(sent_deposes[1 - n] && !(sent_deposes[1 - n] == PRESENT && accepts[n]))
    WHEN(service[n] == RUNNING && !sole[n] && !BUG_LOSER_KEEPS_SERVICES) must_reset[n] = true END_WHEN;
    /* The guard may not know of a postponed start, so the executor fails it. */
    WHEN(service[n] == ORDERED && !BUG_START_OUTLASTS_ACCEPTANCE) service[n] = STOPPED END_WHEN
  END_WHEN;
  accepts[n] = sent_deposes[1 - n] == PRESENT && (!must_reset[n] || BUG_ACCEPTS_BEFORE_RESET) &&
               !(BUG_WINNER_NEVER_ACCEPTS && deposed[n]);
  is_sent[1 - n] = false; sent_accepts[1 - n] = false; sent_deposes[1 - n] = NONE
}

/* This must work from every state. */
inline recover() {
  for (rounds : 1 .. 3) {
    for (each : 0 .. 1) {
      join(); send(1 - each); receive(each);
      WHEN(must_reset[each]) boot(each) END_WHEN
    }
  };
  assert(!deposed[0] && !deposed[1])
}

active [2] proctype cluster_node() {
end:
  do
  :: d_step { serves(self) -> assert(!serves(peer));
       assert(!(REACH_RESET_OF_LOSER && service[peer] == RUNNING && must_reset[peer])) }
  :: d_step { self == 0 -> printf("the faults end\n"); recover() }

  /* The members */
  :: d_step { self == 0 && together -> printf("the nodes split\n"); together = false }
  :: d_step { self == 0 && !together -> printf("the nodes join\n"); join() }
  :: d_step { boot(self); deposed[self] = false }
  :: d_step { boot(self); printf("its disk says that it has fenced its peer\n"); deposed[self] = true }
  :: d_step { printf("node %d uses a power device\n", self); boot(peer); fenced[self] = true }
  :: d_step { together && service[self] == STOPPED -> printf("node %d says goodbye\n", self);
       together = false; peer_is_down[peer] = true }
  :: d_step { fenced[self] && !together -> printf("node %d learns of the fencing\n", self);
       fenced[self] = false; peer_is_down[self] = true }

  /* The interlock and the executor */
  :: d_step { service[self] == STOPPED && (together -> service[peer] == STOPPED : peer_is_down[self]) ->
       printf("a start is ordered on node %d\n", self); service[self] = ORDERED }
  :: d_step { service[self] == ORDERED && lease[self] ->
       printf("the service starts on node %d\n", self); service[self] = RUNNING }
  :: d_step { service[self] != STOPPED -> printf("the service stops on node %d\n", self); service[self] = STOPPED }

  /* The guard */
  :: d_step { record != peer -> printf("node %d becomes sole\n", self); record = self; sole[self] = true }
  :: d_step { record == self && (!deposed[self] || !sole[self] || BUG_GIVES_BACK_BEFORE_ACCEPTANCE) ->
       printf("node %d becomes clear\n", self); record = NOBODY; sole[self] = false }
  :: d_step { record != peer || !deposed[peer] -> printf("node %d gets a lease\n", self); lease[self] = true }
  :: d_step { sole[self] && !together -> printf("node %d fences its peer with the witness\n", self);
       WHEN(!(BUG_FENCINGS_SHARE_TOKEN && deposed[self]))
         accepts[peer] = false; sent_accepts[peer] = false;
         WHEN(sent_deposes[self]) sent_deposes[self] = OLD END_WHEN
       END_WHEN;
       lease[peer] = false; deposed[self] = true; fenced[self] = true }
  :: d_step { together -> printf("node %d sends a message\n", self); send(self) }
  :: d_step { is_sent[peer] -> printf("node %d receives it\n", self); receive(self) }
  od
}
