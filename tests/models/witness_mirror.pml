/* When a copy of a mirror may write alone beside a witness (rules 4 and 5 in doc/internals/witness.md).

   Two nodes have MIRRORS mirrors, which begin on opposite nodes. There is no clock and no fencing.
   The planner is hostile, links break, and nodes boot between any two steps. A node becomes sole
   in one step; witness_record.pml shows that the record and the waivers amount to that.
   Two things must hold:
     - a write completes only on a copy that has all completed writes;
     - a resync never overwrites such a write.

   Options:
     LATE_ANSWERS  the answers of the guard, of the peer's watcher and of DRBD's handler are late
     DISK_FAULTS   a disk fails, and later returns with its old data
   doc/internals/models.md explains the other options. */

#define COPIES (2 * MIRRORS)
#define NOBODY 2

#define self _pid
#define peer (_pid ^ 1)
#define node (_pid & 1)
#define last_copy (COPIES - 2 + node)
#define wired(c) wire[(c) / 2]
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

bool wire[MIRRORS] = true;       /* the connection really works */
bool complete[COPIES] = true;    /* the truth: the copy has every completed write */

/* The guards. */
byte record = NOBODY;
bool sole[2], owed[COPIES];

/* DRBD. The last two are on the disk. */
bool primary[4] = { 1, 0, 0, 1 };
bool linked[COPIES] = true;      /* the two sides notice a loss at different times */
bool diskless[COPIES];
bool ahead[COPIES];              /* the peer counts as outdated, so writes need no handler */
bool half_copied[COPIES];

/* The watcher. Only the mark outlasts a boot. */
bool mark[COPIES] = true;
bool was_behind[COPIES];         /* an event that the watcher reads before it decides anything */
bool proof[COPIES];

/* Answers on their way. The first two name the watcher's present token. */
bool echo[COPIES], yield[COPIES], permit[COPIES], handler_agrees[COPIES];

hidden byte i;

#define usable(c) (!diskless[c] && !half_copied[c])
#define undecided(c) (!linked[c] && !ahead[c] && !was_behind[c] && !proof[c])
#define eligible(c) (undecided(c) && usable(c))
#define marked(c) (mark[c] || (primary[c] -> BUG_PRIMARY_NEEDS_NO_MARK : BUG_NO_MARK))

inline new_token(c) {
  echo[c] = false;
  WHEN(!BUG_OLD_YIELD_COUNTS) yield[c] = false END_WHEN
}

/* DRBD ignores a handler that has started before the last connection. */
inline end_proof(c) { proof[c] = false; handler_agrees[c] = false; new_token(c) }

inline get_proof(c) { if :: LATE_ANSWERS -> proof[c] = true :: else -> ahead[c] = true fi }

inline fall_behind(c) {
  if :: LATE_ANSWERS -> was_behind[c] = true :: else -> mark[c] = false fi
}

inline go_down(c) {
  /* The assumption: the watcher deletes the mark of a failed disk before its node goes down. */
  WHEN(was_behind[c] && DISK_FAULTS && !LIMIT_BOOT_BEFORE_MARK_IS_DELETED) mark[c] = false END_WHEN;
  wired(c) = false; primary[c] = false; linked[c] = false; was_behind[c] = false;
  end_proof(c); yield[c] = false; permit[c] = false
}

inline boot(n) {
  printf("node %d boots\n", n);
  sole[n] = false;
  for (i : 0 .. MIRRORS - 1) { go_down(2 * i + (n)); owed[2 * i + (n)] = (record == (n)) }; skip
}

inline see_link(c) {
  linked[c] = true; end_proof(c);
  WHEN(!BUG_PERMIT_OUTLASTS_LINK) permit[c] = false END_WHEN
}

inline start_resync(source, target) {
  assert(complete[source]);
  ahead[source] = true; half_copied[target] = true; fall_behind(target)
}

active [COPIES] proctype copy() {
end:
  do
  /* Faults */
  :: d_step { node == 0 && wired(self) -> printf("the link of mirror %d breaks\n", self / 2); wired(self) = false }
  :: d_step { self < 2 -> boot(node) }
#if DISK_FAULTS
  :: d_step { !diskless[self] && !(wired(self) && (ahead[self] || diskless[peer])) ->
       printf("the disk of copy %d fails\n", self); diskless[self] = true; end_proof(self);
       WHEN(!BUG_FAILED_DISK_KEEPS_MARK) fall_behind(self) END_WHEN }
  :: d_step { diskless[self] && (wired(self) || !linked[self] && !primary[self]) ->
       printf("the disk of copy %d returns\n", self); diskless[self] = false; new_token(self);
       WHEN(wired(self)) start_resync(peer, self) END_WHEN }
#endif

  /* DRBD */
  :: d_step { linked[self] && !wired(self) -> printf("copy %d loses its link\n", self);
       linked[self] = false; new_token(self) }
  :: d_step { !linked[self] && !linked[peer] && usable(self) && !diskless[peer] &&
              (ahead[self] || !ahead[peer] && complete[self]) && !(ahead[self] && primary[peer] && usable(peer)) ->
       printf("copy %d connects\n", self); assert(!ahead[peer]);
       wired(self) = true; see_link(self); see_link(peer);
       WHEN(ahead[self] || !complete[peer]) start_resync(self, peer) END_WHEN }
  /* The target learns of the end of a resync before the source does. */
  :: d_step { wired(self) && half_copied[self] && !diskless[self] -> printf("copy %d has caught up\n", self);
       half_copied[self] = false; complete[self] = true; new_token(self) }
  :: d_step { wired(self) && ahead[self] && usable(peer) ->
       printf("copy %d sees the end of the resync\n", self); ahead[self] = false }
  :: d_step { primary[self] && (wired(self) || !linked[self] && ahead[self] && usable(self)) ->
       printf("copy %d completes a write\n", self);
       assert(complete[(usable(self) -> self : peer)]);
       assert(!(REACH_TAKEOVER_BESIDE_OLD_PRIMARY && primary[peer]));
       assert(!(REACH_YIELD_OF_SOLE_NODE && !wired(self) && sole[1 - node] && !complete[(self + 2) % COPIES]));
       WHEN(diskless[self]) complete[self] = false END_WHEN;
       WHEN(!wired(self) || diskless[peer]) complete[peer] = false END_WHEN }

  /* The mark */
  :: d_step { linked[self] && linked[peer] && usable(peer) && (!ahead[self] || BUG_MARK_WITHOUT_ECHO) ->
       printf("copy %d confirms its peer\n", self);
       if :: LATE_ANSWERS -> echo[peer] = true :: else -> mark[peer] = true fi }
  :: d_step { usable(self) && !was_behind[self] && (echo[self] || ahead[self]) ->
       printf("copy %d gets its mark\n", self); mark[self] = true }
  :: d_step { was_behind[self] -> printf("copy %d deletes its mark\n", self);
       was_behind[self] = false; mark[self] = false; new_token(self) }
  :: d_step { undecided(self) && !primary[self] && !linked[peer] -> printf("copy %d yields\n", self);
       WHEN(!BUG_YIELD_KEEPS_MARK) mark[self] = false END_WHEN;
       if
       :: LATE_ANSWERS -> yield[peer] = true
       :: else -> WHEN(primary[peer] && eligible(peer)) get_proof(peer) END_WHEN
       fi }

  /* WriteRule::follow_witness, and DRBD's handler */
  :: d_step { eligible(self) && marked(self) && sole[node] -> printf("the guard permits copy %d\n", self);
       owed[self] = true;
       if :: LATE_ANSWERS -> permit[self] = true :: else -> get_proof(self) fi }
  :: d_step { eligible(self) &&
              (permit[self] && marked(self) || primary[self] && (yield[self] || BUG_HANDLER_TIMES_OUT)) ->
       printf("copy %d may write alone\n", self); permit[self] = false; get_proof(self) }
  :: d_step { proof[self] -> printf("the handler of copy %d gets a yes\n", self); handler_agrees[self] = true }
  :: d_step { handler_agrees[self] -> printf("copy %d is ahead\n", self); ahead[self] = true; end_proof(self) }
  /* A yield counts only while the copy is primary. */
  :: d_step { proof[self] && (yield[self] && !primary[self] || BUG_YIELD_AFTER_PERMIT) ->
       printf("copy %d loses its proof\n", self); proof[self] = false }
#if BUG_POWER_OFF_REPLACES_RECORD
  :: d_step { eligible(self) && primary[self] && !ahead[peer] -> boot(1 - node); get_proof(self) }
#endif

  /* The guard */
  :: d_step { self < 2 && record != 1 - node -> printf("node %d becomes sole\n", node);
       record = node; sole[node] = true }
  :: d_step { owed[self] && linked[self] && (!ahead[self] && usable(self) && usable(peer) || BUG_LINK_ENDS_DEBT) ->
       printf("the debt of copy %d ends\n", self); owed[self] = false }
  :: d_step { self < 2 && record == node && !owed[self] && (!owed[last_copy] || BUG_ONE_MIRROR_ENDS_DEBTS) ->
       printf("node %d gives the record back\n", node); sole[node] = false; record = NOBODY }

  /* The planner */
  :: d_step { !primary[self] && usable(self) &&
              (wired(self) && !primary[peer] && !ahead[peer] || !linked[self] && ahead[self]) ->
       printf("copy %d is promoted\n", self); primary[self] = true }
  :: d_step { primary[self] -> printf("copy %d is demoted\n", self); primary[self] = false }
  :: d_step { !primary[self] -> printf("copy %d stops\n", self); go_down(self) }
  od
}
