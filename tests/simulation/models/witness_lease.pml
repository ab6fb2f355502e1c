/* The lease of the addresses and the units (rules 6 to 8 in doc/internals/witness.md).

   The rules are symmetric, so the model has one direction: the server has a lease, and the standby
   may fence it. Either node can be sole. Once the standby counts the server as fenced, the server
   must have no address and no running unit until it has returned.

   Time passes in ticks. Any step may be late by any time, and any message may be lost. Only the
   kernel's expiry of an address and the guard's freezing are punctual, within one tick.
   A write that takes a right, a promise and the return of a fenced node each take one step here.
   witness_record.pml and witness_return.pml have their details.

   Options:
     TOLERANCES  the server's tolerance changes at any time. The standby never uses its own.
     UPGRADE     both guards begin as release 0.6, and each is upgraded at any time
   doc/internals/models.md explains the other options. */

#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi
#define COUNT_DOWN(ticks) ticks = (ticks > 0 -> ticks - 1 : 0)
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MIN(a, b) ((a) < (b) -> (a) : (b))

#define SERVER 0
#define STANDBY 1
#define NOBODY 2

/* The lengths of a lease */
#define SHORT 1
#define OLD 2
#define LONG 3
#define WAIT(term) (BUG_NO_MARGIN -> (term) : (term) + 1)

/* The record. Version 2 means that the server relies on it for the old length. */
byte holder = NOBODY;
bool is_version_3, relies = true;
byte entry = OLD;

/* The server's write that is on its way, and has the present revision. */
#define RELY 1
#define STOP_RELYING 2
#define GIVE_BACK 3
byte write, written_entry;

bool is_old[2] = UPGRADE;
bool sole[2], waived[2];

/* The server */
byte term = OLD;
byte asked;            /* the length that its last message names */
byte question;         /* what is left of that lease */
byte answer;           /* what is left of the lease that is on its way */
byte life;             /* of the address: the lease, and one tick more */
bool started, thawed;

/* The standby */
byte wait;             /* until the leases that it knows of have ended */
byte blind_wait;       /* the same for those that it may have confirmed before its boot */
bool has_heard, knows_revision, deposed;

inline extend_lease(ticks) {
  WHEN(ticks > 0 && ticks >= life) life = ticks + 1 END_WHEN
}

inline restart_wait(length) { wait = MAX(wait, WAIT((BUG_WAITS_FOR_OWN_TERM -> SHORT : (length)))) }

inline new_revision(writer) {
  write = 0; written_entry = 0;
  WHEN(writer == SERVER) knows_revision = false END_WHEN
}

inline send_write(kind) {
  write = kind;
  written_entry = (!is_version_3 -> OLD : (relies && !BUG_ENTRY_SHRINKS -> MAX(entry, term) : term));
  WHEN(kind == GIVE_BACK && BUG_GIVING_BACK_KEEPS_ENTRY) written_entry = entry END_WHEN
}

inline forget_leases() {
  wait = 0; has_heard = false; knows_revision = false;
  blind_wait = WAIT((TOLERANCES && !BUG_SHORT_WAIT_AFTER_BOOT -> LONG : OLD))
}

#define can_read(n) !(is_old[n] && is_version_3)
#define longest_term (is_version_3 || BUG_LONG_TERM_BESIDE_OLD_RECORD -> LONG : OLD)

inline change_term(length) {
  printf("the server's leases now last %d ticks\n", length); term = length;
  WHEN(!BUG_LEASE_OUTLASTS_TERM) life = MIN(life, term + 1) END_WHEN;
  WHEN(!BUG_ANSWER_OUTLASTS_TERM) question = 0; answer = 0 END_WHEN
}

active proctype guards() {
  d_step { forget_leases() };
end:
  do
  :: d_step { deposed && started ->
       assert(life == 0 && !thawed);
       assert(!REACH_TAKEOVER_BESIDE_FROZEN_UNIT) }

  /* Time and faults */
  :: d_step { printf("a tick passes\n");
       COUNT_DOWN(wait); COUNT_DOWN(blind_wait); COUNT_DOWN(question); COUNT_DOWN(answer); COUNT_DOWN(life);
       WHEN(life == 0 && !LIMIT_DEAD_GUARD_FREEZES_NOTHING) thawed = false END_WHEN }
  :: d_step { LIMIT_CLOCK_STOPS -> printf("a tick passes only on the standby\n"); COUNT_DOWN(wait); COUNT_DOWN(blind_wait) }
  :: d_step { printf("the server boots\n");
       sole[SERVER] = false; question = 0; answer = 0; life = 0; started = false; thawed = false }
  /* The token may not have reached the disk. */
  :: d_step { printf("the standby boots\n"); sole[STANDBY] = false; deposed = false; forget_leases() }
  :: d_step { TOLERANCES && !is_old[SERVER] && term != SHORT -> change_term(SHORT) }
  :: d_step { TOLERANCES && !is_old[SERVER] && term != longest_term -> change_term(longest_term) }

  /* The upgrade. The new guard takes over the lease and the rights of the old one. */
  :: d_step { is_old[SERVER] -> printf("the server is upgraded\n"); is_old[SERVER] = false }
  :: d_step { is_old[STANDBY] -> printf("the standby is upgraded\n"); is_old[STANDBY] = false; forget_leases() }
  :: d_step { !is_version_3 && !is_old[SERVER] && !is_old[STANDBY] -> printf("the record gets version 3\n");
       is_version_3 = true; relies = !BUG_CONVERSION_ENDS_RELIANCE; new_revision(SERVER);
       /* Either node can have written it. */
       knows_revision = BUG_CONVERSION_ENDS_RELIANCE }

  /* The lease. A sole standby that is fencing withholds a confirmation by not making that step. */
  :: d_step { printf("the server asks\n"); question = term; asked = term }
  :: d_step { question > 0 && can_read(SERVER) && (holder != STANDBY || BUG_WITNESS_ALWAYS_CONFIRMS) &&
              (relies || BUG_READ_CONFIRMS_WITHOUT_ENTRY) && (!waived[SERVER] || BUG_WITNESS_CONFIRMS_AFTER_WAIVER) ->
       printf("the witness confirms the server\n");
       answer = MAX(answer, (BUG_READ_IGNORES_LENGTH -> question : MIN(question, entry))) }
  :: d_step { asked > 0 && (!deposed || BUG_WINNER_CONFIRMS) ->
       printf("the standby confirms the server\n"); answer = MAX(answer, question);
       WHEN(!BUG_WAIT_IGNORES_CONFIRMATION) restart_wait(asked) END_WHEN }
  :: d_step { asked > 0 && !has_heard && !is_old[STANDBY] && (!sole[STANDBY] || BUG_SOLE_NODE_LEARNS_TERM) ->
       printf("the standby hears its first question\n");
       has_heard = true; blind_wait = 0; restart_wait(asked) }
  :: d_step { answer > 0 -> printf("the server gets the answer\n");
       WHEN(BUG_COUNTS_FROM_ANSWER) answer = term END_WHEN; extend_lease(answer); answer = 0 }
  :: d_step { sole[SERVER] -> printf("the server confirms itself\n"); extend_lease(term) }

  /* The server's writes. It may begin and end its reliance at any time. */
  :: d_step { is_version_3 -> printf("the server sends that it relies on the witness\n"); send_write(RELY) }
  :: d_step { is_version_3 && relies -> printf("the server sends that it no longer does\n"); send_write(STOP_RELYING) }
  :: d_step { can_read(SERVER) && !sole[SERVER] && holder == SERVER ->
       printf("the server sends that it gives the record back\n"); send_write(GIVE_BACK) }
  :: d_step { write -> printf("that write takes effect\n");
       entry = written_entry;
       if :: write == GIVE_BACK -> holder = NOBODY :: else -> relies = (write == RELY) fi;
       new_revision(SERVER) }
  :: d_step { can_read(SERVER) && (sole[SERVER] || !waived[SERVER] && holder != STANDBY) ->
       printf("the server takes the record\n"); holder = SERVER; sole[SERVER] = true; new_revision(SERVER) }

  /* The standby's reads and writes. Release 0.6 always waits after it has become sole. */
  :: d_step { can_read(STANDBY) && !knows_revision -> printf("the standby reads a new revision\n"); knows_revision = true;
       WHEN((!sole[STANDBY] || !has_heard) && !BUG_WAIT_IGNORES_REVISION) restart_wait(entry) END_WHEN }
  :: d_step { can_read(STANDBY) && knows_revision && !sole[STANDBY] && !waived[STANDBY] && holder != SERVER ->
       printf("the standby takes the record\n"); holder = STANDBY; sole[STANDBY] = true; new_revision(STANDBY);
       WHEN(relies && !BUG_WAIT_IGNORES_ENTRY) restart_wait(entry) END_WHEN;
       assert(!(REACH_TAKEOVER_WITHOUT_WAIT && wait == 0 && blind_wait == 0 && started)) }
  :: d_step { can_read(STANDBY) && knows_revision && sole[STANDBY] && holder != STANDBY ->
       printf("the standby writes its name\n"); holder = STANDBY; new_revision(STANDBY) }
  :: d_step { can_read(STANDBY) && knows_revision && !sole[STANDBY] && !deposed && holder == STANDBY ->
       printf("the standby gives the record back\n"); holder = NOBODY; new_revision(STANDBY) }

  /* Promises. Each of these messages names the server's term. */
  :: d_step { !sole[0] && !sole[1] && !waived[SERVER] ->
       printf("the server gets a promise\n"); waived[STANDBY] = true; sole[SERVER] = true }
  :: d_step { !sole[0] && !sole[1] && !waived[STANDBY] ->
       printf("the standby gets a promise\n"); waived[SERVER] = true; sole[STANDBY] = true; asked = term;
       WHEN(!BUG_WAIT_IGNORES_GRANT) restart_wait(term) END_WHEN }
  :: d_step { sole[SERVER] -> printf("the server stops being sole\n"); sole[SERVER] = false }
  :: d_step { sole[STANDBY] && !deposed -> printf("the standby stops being sole\n"); sole[STANDBY] = false }
  :: d_step { !sole[STANDBY] && waived[SERVER] -> printf("the server's promise ends\n"); waived[SERVER] = false }
  :: d_step { !sole[SERVER] && waived[STANDBY] -> printf("the standby's promise ends\n"); waived[STANDBY] = false; asked = term;
       WHEN(!BUG_WAIT_IGNORES_END_OF_PROMISE) restart_wait(term) END_WHEN }

  /* Fencing */
  :: d_step { sole[STANDBY] && wait == 0 && blind_wait == 0 -> printf("the standby counts the server as fenced\n");
       deposed = true;
       assert(!(REACH_FENCING_OF_OLD_GUARD && is_old[SERVER] && !is_old[STANDBY])) }
  :: d_step { deposed && !started -> printf("the server returns\n"); deposed = false }

  /* The service */
  :: d_step { printf("a start is ordered on the server\n"); started = true }
  :: d_step { started && (life > 1 || BUG_START_WITHOUT_LEASE) -> printf("the unit runs\n"); thawed = true }
  :: d_step { started -> printf("the service stops\n"); started = false; thawed = false }
  od
}
