/* When a copy of a mirror may write alone beside a witness (rule 4 in doc/internals/witness.md).

   There is no clock and no fencing. The planner is hostile, the link breaks, and nodes boot between
   any two steps. The answers of the guard and of DRBD's handler are late. A guard takes the peer
   off the list in one step; witness_record.pml shows that the record and the promises amount to
   that. Mirrors do not depend on each other, so there is only one.
   Three things must hold:
     - a write completes only on a copy that has all completed writes;
     - a resync never overwrites such a write;
     - one of the listed copies has all of them.

   Options:
     DISK_FAULTS  a disk fails, and later returns with its old data
   doc/internals/models.md explains the other options. */

#define self _pid
#define peer (1 - _pid)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

bool wire = true;          /* the connection really works */
bool complete[2] = true;   /* the truth: the copy has every completed write */

/* The record and the guards. */
bool listed[2] = true;
bool owns[2];

/* DRBD. The last two are on the disk. */
bool primary[2] = { 1, 0 };
bool linked[2] = true;     /* the two sides notice a loss at different times */
bool diskless[2];
bool misses_disk[2];       /* the peer had none when they last talked */
bool ahead[2];             /* the peer counts as outdated, so writes need no handler */
bool half_copied[2];

/* Answers on their way to the watcher, and from there to DRBD. */
bool permit[2], handler_agrees[2];

#define usable(c) (!diskless[c] && !half_copied[c])
#define in_sync(c) (linked[c] && !ahead[c] && usable(c) && !misses_disk[c])
#define undecided(c) (!linked[c] && !ahead[c] && usable(c))

inline go_down(c) {
  wire = false; primary[c] = false; linked[c] = false; permit[c] = false; handler_agrees[c] = false
}

/* DRBD ignores a handler that has started before the last connection. */
inline see_link(c) {
  linked[c] = true; misses_disk[c] = diskless[1 - c]; handler_agrees[c] = false;
  WHEN(!BUG_PERMIT_OUTLASTS_LINK) permit[c] = false END_WHEN
}

inline start_resync(source, target) {
  assert(complete[source]);
  ahead[source] = true; misses_disk[source] = false; ahead[target] = false; half_copied[target] = true
}

active [2] proctype copy() {
end:
  do
  /* Faults */
  :: d_step { self == 0 && wire -> printf("the link breaks\n"); wire = false }
  :: d_step { printf("node %d boots\n", self); owns[self] = false; go_down(self) }
#if DISK_FAULTS
  /* The other disk is current, and its node may say so. */
  :: d_step { !diskless[self] && !(wire && (ahead[self] || diskless[peer] || !listed[peer])) ->
       printf("the disk of copy %d fails\n", self);
       diskless[self] = true; misses_disk[peer] = misses_disk[peer] || wire;
       permit[self] = false; handler_agrees[self] = false }
  :: d_step { diskless[self] && (wire && primary[self] && !listed[self] || !linked[self] && !primary[self]) ->
       printf("the disk of copy %d returns\n", self); diskless[self] = false;
       WHEN(wire) start_resync(peer, self) END_WHEN }
  /* DRBD cannot compare the copies then, and calls even a stale one up to date. */
  :: d_step { !linked[self] && !linked[peer] && usable(self) && diskless[peer] && !primary[0] && !primary[1] ->
       printf("copy %d connects to a peer without a disk\n", self); wire = true; see_link(0); see_link(1) }
#endif

  /* DRBD */
  :: d_step { linked[self] && !wire -> printf("copy %d loses its link\n", self); linked[self] = false }
  /* After a crash of the primary, DRBD copies its last writes although the copies may be equal. */
  :: d_step { !linked[self] && !linked[peer] && !primary[0] && !primary[1] && usable(0) && usable(1) &&
              !ahead[0] && !ahead[1] && complete[self] && complete[peer] ->
       printf("copy %d resyncs after a crash\n", self); wire = true; see_link(0); see_link(1); start_resync(self, peer) }
  :: d_step { !linked[self] && !linked[peer] && usable(self) && !diskless[peer] &&
              (complete[self] && (ahead[self] || !ahead[peer]) || ahead[self] && complete[peer] && !ahead[peer]) &&
              !(ahead[self] && primary[peer] && usable(peer)) ->
       printf("copy %d connects\n", self);
       wire = true; see_link(self); see_link(peer);
       WHEN(ahead[self] || !complete[peer]) start_resync(self, peer) END_WHEN }
  /* The target learns of the end of a resync before the source does. */
  :: d_step { wire && half_copied[self] && !diskless[self] -> printf("copy %d has caught up\n", self);
       half_copied[self] = false; complete[self] = true }
  :: d_step { wire && ahead[self] && usable(self) && usable(peer) ->
       printf("copy %d sees the end of the resync\n", self); ahead[self] = false }
  /* The assumption: a failed disk is off the list before the next write completes. */
  :: d_step { primary[self] && (wire || !linked[self] && ahead[self] && usable(self)) &&
              (LIMIT_WRITE_BEFORE_FAILED_DISK_IS_RECORDED || !(diskless[0] && listed[0] || diskless[1] && listed[1])) ->
       printf("copy %d completes a write\n", self);
       assert(complete[(usable(self) -> self : peer)]);
       assert(!(REACH_TAKEOVER_BESIDE_OLD_PRIMARY && primary[peer]));
       assert(!(REACH_DISKLESS_PRIMARY && diskless[self]));
       WHEN(diskless[self]) complete[self] = false END_WHEN;
       WHEN(!wire || diskless[peer]) complete[peer] = false END_WHEN;
       assert(complete[0] && listed[0] || complete[1] && listed[1]) }

  /* The guard */
  :: d_step { (listed[self] || BUG_UNLISTED_COPY_TAKES) && !owns[self] && usable(self) && !in_sync(self) ->
       printf("copy %d takes its peer off the list\n", self);
       owns[self] = true; listed[self] = true; listed[peer] = false; owns[peer] = false }
  :: d_step { listed[self] && !listed[peer] && (in_sync(self) || BUG_LINK_IS_ENOUGH && linked[self]) ->
       printf("copy %d adds its peer to the list\n", self); owns[self] = false; listed[peer] = true }
#if BUG_TARGET_ADDS_ITSELF
  :: d_step { !listed[self] && linked[self] && usable(self) && usable(peer) ->
       printf("copy %d adds itself to the list\n", self); listed[self] = true }
#endif

  /* WitnessRule, and DRBD's handler */
  :: d_step { undecided(self) && owns[self] -> printf("the guard permits copy %d\n", self); permit[self] = true }
  :: d_step { undecided(self) && (permit[self] || primary[self] && BUG_HANDLER_TIMES_OUT) ->
       printf("the handler of copy %d gets a yes\n", self); permit[self] = false; handler_agrees[self] = true }
  :: d_step { handler_agrees[self] -> printf("copy %d is ahead\n", self);
       ahead[self] = true; handler_agrees[self] = false }
#if BUG_POWER_OFF_REPLACES_RECORD
  :: d_step { undecided(self) && primary[self] && !ahead[peer] ->
       owns[peer] = false; go_down(peer); handler_agrees[self] = true }
#endif

  /* The planner */
  :: d_step { !primary[self] && usable(self) &&
              (wire && !primary[peer] && !ahead[peer] || !linked[self] && ahead[self]) &&
              (in_sync(self) || owns[self] || BUG_TRUSTS_ANY_LINK && wire || BUG_TRUSTS_DRBD_FLAG && !wire) ->
       printf("copy %d is promoted\n", self); primary[self] = true }
  :: d_step { primary[self] -> printf("copy %d is demoted\n", self); primary[self] = false }
  :: d_step { !primary[self] -> printf("copy %d stops\n", self); go_down(self) }
  od
}
