/* The lease of the addresses and the units (rules 6 to 8 in doc/internals/witness.md).

   Time passes in ticks. Any step may be late by any time, and any message may be lost. Only the
   kernel's expiry of an address and the guard's freezing are punctual, within one tick.
   The address must never be on both nodes, and the unit must never run unfrozen on both.

   A write of the record, a promise and the return of a fenced node each take one step here.
   witness_record.pml and witness_return.pml have their details.
   doc/internals/models.md explains the options. */

#define NOBODY 2
#define LEASE 2
#define WAIT (BUG_NO_MARGIN -> LEASE : LEASE + 1)

#define self _pid
#define peer (1 - _pid)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi
#define COUNT_DOWN(ticks) ticks = (ticks > 0 -> ticks - 1 : 0)

byte record = NOBODY;
bool sole[2], waived[2], deposed[2];
byte wait[2];          /* until a sole node may count its peer as fenced */
byte question[2];      /* what is left of the lease that the last question asks for */
bool confirmed[2];     /* the answer is on its way */
byte life[2];          /* of the address: the lease, and one tick more */

bool fenced_peer[2];   /* the controller may start the service without its peer */
bool started[2], thawed[2];

#define has_address(n) (started[n] && life[n] > 0)

inline tick(n) {
  COUNT_DOWN(wait[n]); COUNT_DOWN(question[n]); COUNT_DOWN(life[n]);
  WHEN(life[n] == 0 && !LIMIT_DEAD_GUARD_FREEZES_NOTHING) thawed[n] = false END_WHEN
}

inline extend_lease(ticks) {
  WHEN(ticks > 0 && ticks >= life[self]) life[self] = ticks + 1 END_WHEN
}

inline become_sole() { sole[self] = true; wait[self] = WAIT }

inline boot(keeps_token) {
  printf("node %d boots\n", self);
  sole[self] = false; wait[self] = 0; question[self] = 0; confirmed[self] = false; life[self] = 0;
  fenced_peer[self] = false; started[self] = false; thawed[self] = false;
  deposed[self] = deposed[self] && keeps_token
}

active [2] proctype guard() {
end:
  do
  :: d_step { started[0] && started[1] ->
       assert(!(has_address(0) && has_address(1)) && !(thawed[0] && thawed[1]));
       assert(!(REACH_TAKEOVER_BESIDE_FROZEN_UNIT && thawed[self])) }

  /* Time and faults */
  :: d_step { self == 0 -> printf("a tick passes\n"); tick(0); tick(1) }
  :: d_step { LIMIT_CLOCK_STOPS -> printf("a tick passes only on node %d\n", self); tick(self) }
  :: d_step { boot(true) }
  :: d_step { boot(false) }

  /* The lease. A sole node that is fencing withholds a confirmation by not making that step. */
  :: d_step { printf("node %d asks\n", self); question[self] = LEASE; confirmed[self] = false }
  :: d_step { question[self] > 0 && (record != peer || BUG_WITNESS_ALWAYS_CONFIRMS) &&
              (!waived[self] || BUG_WITNESS_CONFIRMS_AFTER_WAIVER) ->
       printf("the witness confirms node %d\n", self); confirmed[self] = true }
  :: d_step { question[peer] > 0 && (!deposed[self] || BUG_WINNER_CONFIRMS) ->
       printf("node %d confirms its peer\n", self); confirmed[peer] = true;
       WHEN(sole[self] && !BUG_WAIT_IGNORES_CONFIRMATION) wait[self] = WAIT END_WHEN }
  :: d_step { confirmed[self] -> printf("node %d gets the answer\n", self);
       extend_lease((BUG_COUNTS_FROM_ANSWER -> LEASE : question[self]));
       confirmed[self] = false; question[self] = 0 }
  :: d_step { sole[self] -> printf("node %d confirms itself\n", self); extend_lease(LEASE) }

  /* Being sole */
  :: d_step { !sole[self] && !waived[self] && record != peer ->
       printf("node %d takes the record\n", self); record = self; become_sole() }
  :: d_step { !sole[self] && !waived[self] && !sole[peer] ->
       printf("node %d gets a promise\n", self); waived[peer] = true; become_sole() }
  :: d_step { sole[self] && record != self -> printf("node %d writes its name\n", self); record = self }
  :: d_step { sole[self] && !deposed[self] -> printf("node %d stops being sole\n", self);
       sole[self] = false; wait[self] = 0 }
  :: d_step { !sole[self] && !deposed[self] && record == self -> printf("the record names nobody\n"); record = NOBODY }
  :: d_step { !sole[peer] && waived[self] -> printf("the waiver of node %d ends\n", self); waived[self] = false }

  /* Fencing */
  :: d_step { sole[self] && wait[self] == 0 -> printf("node %d counts its peer as fenced\n", self);
       deposed[self] = true; fenced_peer[self] = true }
  :: d_step { deposed[peer] && (!started[self] || sole[self]) -> printf("node %d returns\n", self);
       deposed[peer] = false; fenced_peer[0] = false; fenced_peer[1] = false }

  /* The service */
  :: d_step { fenced_peer[self] || !started[peer] -> printf("a start is ordered on node %d\n", self);
       started[self] = true }
  :: d_step { started[self] && (life[self] > 1 || BUG_START_WITHOUT_LEASE) ->
       printf("the unit runs on node %d\n", self); thawed[self] = true }
  :: d_step { started[self] -> printf("the service stops on node %d\n", self);
       started[self] = false; thawed[self] = false }
  od
}
