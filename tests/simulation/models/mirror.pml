/* When a copy of a mirror may write alone (doc/internals/mirror.md).

   Two nodes have MIRRORS mirrors, which begin on opposite nodes. The planner is hostile: it promotes
   and demotes whenever the agent lets it, and either node may fence the other. Links break, nodes
   pause and reboot, and messages are late. Faults are not limited.
   Two things must hold:
     - a write completes only on a copy that has all completed writes;
     - a resync never overwrites such a write.

   Time passes in ticks. A node that runs notices a broken link within one tick.
   Each BUG_ option breaks one rule or one assumption. */

#define COPIES (2 * MIRRORS)
#define WINDOW 1
#define WAIT (BUG_NO_MARGIN -> WINDOW : WINDOW + 1)

#define self _pid
#define peer (_pid ^ 1)
#define node (_pid & 1)
#define runs(c) (!paused[(c) & 1])
#define wired(c) wire[(c) / 2]
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

bool paused[2];
bool wire[MIRRORS] = true;       /* the connection really works */
bool complete[COPIES] = true;    /* the truth: the copy has every completed write */

/* DRBD. The last two are on the disk. */
bool primary[4] = { 1, 0, 0, 1 };
bool linked[COPIES] = true;      /* the two sides notice a loss at different times */
bool overdue[COPIES];            /* a tick has passed since a loss that it has not noticed */
bool ahead[COPIES];              /* the peer counts as outdated, so writes need no handler */
bool half_copied[COPIES];

/* The watcher. A reboot clears all of it. */
byte window[COPIES] = WINDOW;
bool confirmed[COPIES] = true;
bool sole[COPIES];
byte waited[COPIES];
/* What the watcher may learn at any later time. The first two answer its present token. */
bool echo[COPIES], yield[COPIES], peer_is_gone[COPIES];

hidden byte i;

inline new_token(c) {
  confirmed[c] = false; echo[c] = false;
  WHEN(!BUG_OLD_YIELD_COUNTS) yield[c] = false END_WHEN
}

inline go_down(c) {
  wired(c) = false; primary[c] = false; linked[c] = false; overdue[c] = false;
  new_token(c); yield[c] = false; sole[c] = false; waited[c] = 0; peer_is_gone[c] = false;
  window[c] = (BUG_WINDOW_AFTER_BOOT && !half_copied[c] -> WINDOW : 0)
}

inline reboot(n) {
  printf("node %d reboots\n", n);
  paused[n] = false;
  for (i : 0 .. MIRRORS - 1) { go_down(2 * i + (n)) }
}

inline see_link(c) {
  linked[c] = true; new_token(c); waited[c] = 0;
  WHEN(sole[c]) window[c] = 0; sole[c] = false END_WHEN;
  WHEN(!BUG_FENCING_OUTLASTS_LINK) peer_is_gone[c] = false END_WHEN
}

inline tick(c) {
  WHEN(runs(c) || !BUG_CLOCK_STOPS_IN_PAUSE)
    /* With DRBD's own handler, the primary goes on after a time, and the standby never learns that. */
    WHEN(window[c] > 0 && !BUG_STOCK_HANDLER) window[c]-- END_WHEN;
    WHEN(!runs(c) && !BUG_PAUSE_KEEPS_TOKEN) new_token(c) END_WHEN
  END_WHEN;
  WHEN(runs(c))
    overdue[c] = linked[c] && !wired(c);
    WHEN(confirmed[c]) window[c] = WINDOW END_WHEN;
    WHEN(primary[c] && !linked[c] && !ahead[c] && waited[c] < WAIT) waited[c]++ END_WHEN
  END_WHEN
}

#define is_late(c) (overdue[(c) % COPIES] && runs(c))

active [COPIES] proctype copy() {
end:
  do
  /* Time and faults */
  :: d_step { self == 0 && !is_late(0) && !is_late(1) && !is_late(2) && !is_late(3) ->
       printf("a tick passes\n"); for (i : 0 .. COPIES - 1) { tick(i) }; skip }
  :: d_step { node == 0 && wired(self) -> printf("the link of mirror %d breaks\n", self / 2); wired(self) = false }
  :: d_step { self < 2 && runs(self) -> printf("node %d pauses\n", node); paused[node] = true }
  :: d_step { self < 2 && paused[node] -> printf("node %d resumes\n", node); paused[node] = false }
  :: d_step { self < 2 -> reboot(node); skip }
  :: d_step { self < 2 && runs(self) -> printf("node %d fences its peer\n", node);
       WHEN(!BUG_FENCED_NODE_RUNS_ON) reboot(1 - node) END_WHEN;
       for (i : 0 .. MIRRORS - 1) { peer_is_gone[2 * i + node] = true }; skip }

  /* DRBD */
  :: d_step { runs(self) && linked[self] && !wired(self) -> printf("copy %d loses its link\n", self);
       linked[self] = false; overdue[self] = false; new_token(self) }
  :: d_step { runs(self) && runs(peer) && !linked[self] && !linked[peer] && (ahead[self] || !ahead[peer]) ->
       printf("copy %d connects\n", self);
       assert(complete[self] && !ahead[peer] && (ahead[self] || complete[peer]));
       wired(self) = true; see_link(self); see_link(peer);
       WHEN(ahead[self]) half_copied[peer] = true; window[peer] = 0 END_WHEN }
  /* The target learns of the end of a resync before the source does. */
  :: d_step { wired(self) && half_copied[self] -> printf("copy %d has caught up\n", self);
       half_copied[self] = false; complete[self] = true; new_token(self) }
  :: d_step { wired(self) && ahead[self] && !half_copied[peer] -> ahead[self] = false }
  :: d_step { runs(self) && primary[self] && (wired(self) || !linked[self] && ahead[self]) ->
       printf("copy %d completes a write\n", self); assert(complete[self]);
       WHEN(!wired(self)) complete[peer] = false END_WHEN }

  /* The window */
  :: d_step { runs(self) && linked[self] && !ahead[self] && linked[peer] && !confirmed[peer] -> echo[peer] = true }
  :: d_step { runs(self) && linked[self] && !half_copied[self] && (echo[self] || BUG_WINDOW_WITHOUT_ECHO) ->
       printf("copy %d gets its window\n", self); echo[self] = false; confirmed[self] = true; window[self] = WINDOW }
  :: d_step { runs(self) && !linked[self] && !linked[peer] && !primary[self] && !sole[self] && !ahead[self] ->
       printf("copy %d yields\n", self); yield[peer] = true;
       WHEN(!BUG_YIELD_KEEPS_WINDOW) window[self] = 0 END_WHEN }

  /* The rule, and DRBD's handler */
  :: d_step { runs(self) && !linked[self] && (primary[self] || window[self] > 0) &&
              (peer_is_gone[self] || yield[self] || waited[self] == WAIT) ->
       printf("copy %d may write alone\n", self); sole[self] = true; waited[self] = 0 }
  :: d_step { runs(self) && sole[self] -> ahead[self] = true; waited[self] = 0 }

  /* The planner */
  :: d_step { runs(self) && !primary[self] && !half_copied[self] &&
              (wired(self) && !primary[peer] && !ahead[peer] || !linked[self] && ahead[self]) ->
       printf("copy %d is promoted\n", self); primary[self] = true }
  :: d_step { runs(self) && primary[self] -> printf("copy %d is demoted\n", self);
       primary[self] = false; waited[self] = 0 }
  :: d_step { runs(self) && !primary[self] -> printf("copy %d stops\n", self);
       go_down(self); peer_is_gone[peer] = true }
  od
}
