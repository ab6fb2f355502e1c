/* Two nodes that both keep quorum fence each other, and give up when they meet again (decision 0046).

   Unlike in members.pml, a fencing has steps here: it waits for its turn, its agent switches the
   peer off and on, and its result travels to the controller. Splits and joins fall between any two
   steps. Turns are not modelled, so both nodes may lose power. Three things must hold:
     - the service never runs twice;
     - no agent is launched against a peer that has rejoined;
     - a fencer that stays alive never leaves its peer switched off.

   Each BUG_ option breaks one rule. */

#define self _pid
#define peer (1 - _pid)
#define WHEN(condition) if :: (condition) ->
#define END_WHEN :: else fi

mtype = { idle, waiting, launched, switched_off, succeeded, cancelled };

bool powered[2] = true;
bool joined;
bool running[2];             /* a node claims the service exactly while it runs it */
bool peer_is_down[2];        /* in this node's ledger */
mtype fencing[2] = idle;     /* of the peer, by this node */
bool joined_since_launch[2];

inline cancel(node) {
  printf("node %d cancels its fencing\n", node);
  assert(fencing[node] != switched_off);
  fencing[node] = cancelled
}

inline see_join(node) {
  peer_is_down[node] = false;
  if
  :: fencing[node] == waiting && !BUG_NO_CANCELLATION -> cancel(node)
  :: fencing[node] == launched || fencing[node] == switched_off || fencing[node] == succeeded ->
     joined_since_launch[node] = true
  :: else
  fi
}

inline lose_power(node) {
  printf("node %d loses power\n", node);
  joined = false; powered[node] = false; running[node] = false;
  peer_is_down[node] = false; fencing[node] = idle; joined_since_launch[node] = false
}

inline deliver_result() {
  printf("node %d learns that its fencing has ended: %e\n", self, fencing[self]);
  WHEN(!joined && (fencing[self] == succeeded || BUG_CANCELLED_FENCING_COUNTS) &&
       (!joined_since_launch[self] || BUG_FENCING_OUTLASTS_JOIN))
    peer_is_down[self] = true
  END_WHEN;
  fencing[self] = idle; joined_since_launch[self] = false
}

active [2] proctype cluster_node() {
end:
  do
  :: d_step { joined -> printf("the nodes split\n"); joined = false }
  :: d_step { !joined && powered[0] && powered[1] -> printf("the nodes join\n"); joined = true; see_join(0); see_join(1) }
  :: d_step { powered[self] -> lose_power(self) }
  :: d_step { !powered[self] -> powered[self] = true }

  :: d_step { powered[self] && !joined && fencing[self] == idle -> fencing[self] = waiting }
  :: d_step { fencing[self] == waiting -> assert(!joined); fencing[self] = launched }
  :: d_step { fencing[self] == launched -> lose_power(peer); fencing[self] = switched_off }
  :: d_step { fencing[self] == switched_off -> powered[peer] = true; fencing[self] = succeeded }
  :: d_step { fencing[self] == succeeded || fencing[self] == cancelled -> deliver_result() }
  :: d_step { BUG_JOIN_KILLS_AGENT && joined_since_launch[self] && fencing[self] != succeeded -> cancel(self) }

  /* The gate. The planner is hostile. */
  :: d_step { (joined && !running[peer]) || peer_is_down[self] ->
       printf("the service starts on node %d\n", self); running[self] = true; assert(!running[peer]) }
  :: d_step { running[self] -> running[self] = false }
  od
}
