package io.mq.node.sim;

import io.mq.node.queue.command.Command;
import io.mq.node.raft.HardState;
import io.mq.node.raft.Message;
import io.mq.node.raft.RaftSettings;
import io.mq.node.raft.Rules;
import io.mq.node.sim.machine.Assembly;
import io.mq.node.sim.plan.Names;
import io.mq.node.sim.plan.Profile;
import io.mq.node.storage.FileNames;
import io.mq.node.storage.disk.Disk;
import io.mq.node.storage.disk.DiskFile;
import io.mq.node.storage.disk.ForwardingDisk;
import io.mq.shared.id.LogIndex;
import io.mq.shared.id.NodeId;
import io.mq.shared.id.Term;
import java.io.IOException;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Rules that a simulated cluster can leave out, to see which promise breaks. Nodes outside the
 * simulator always follow all of them.
 */
public enum BrokenRule {
  VOTE_TWICE("Nodes vote for every candidate that asks.", Profile.NETWORK) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean mayVoteFor(Optional<NodeId> vote, NodeId candidate) {
          return true;
        }
      };
    }
  },

  VOTE_FOR_ANY_LOG("Nodes vote without comparing logs.", Profile.CRASH) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean isUpToDate(
            Term candidateLastTerm, LogIndex candidateLastIndex, Term lastTerm, LogIndex last) {
          return true;
        }
      };
    }
  },

  COUNT_EARLIER_TERMS("Leaders commit entries of earlier terms by counting.", Profile.CRASH) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean mayCommitByCounting(Term entryTerm, Term leaderTerm) {
          return true;
        }
      };
    }
  },

  ACKNOWLEDGE_BEFORE_FSYNC(
      "Followers acknowledge entries before they are on disk.", Profile.CRASH) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean acknowledgementWaits(LogIndex acknowledged, LogIndex durableIndex) {
          return false;
        }
      };
    }
  },

  COMMIT_UNMATCHED("Followers commit entries that the leader has not compared.", Profile.NETWORK) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public LogIndex followerCommit(Message.AppendRequest request, LogIndex lastIndex) {
          return LogIndex.min(request.commit(), lastIndex);
        }
      };
    }
  },

  KEEP_CONFLICTS("Followers keep entries that conflict with the leader's.", Profile.CRASH) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean conflicts(Term existing, Term received) {
          return false;
        }
      };
    }
  },

  READ_TOO_SOON("New leaders answer reads before they know what is committed.", Profile.CRASH) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean mayServeReads(Term termAtCommit, Term leaderTerm) {
          return true;
        }
      };
    }
  },

  LEAD_WITHOUT_MAJORITY("Leaders without a majority do not step down.", Profile.NETWORK) {
    @Override
    Rules rules() {
      return new Rules() {
        @Override
        public boolean lostQuorum(long ticksSinceQuorum, RaftSettings settings) {
          return false;
        }
      };
    }
  },

  SKIP_FSYNC("Nodes never force their logs to disk.", Profile.CRASH) {
    @Override
    public Assembly assembly() {
      // Without these two, a node would break a promise before it had a log.
      return neverForcing(
          name -> !name.startsWith(FileNames.ORIGIN) && !name.startsWith(FileNames.PEERS));
    }
  },

  FORGET_VOTE("Nodes forget their vote in a restart.", Profile.CRASH) {
    @Override
    public Assembly assembly() {
      return new Assembly() {
        @Override
        public HardState restored(HardState hardState) {
          return new HardState(hardState.term(), Optional.empty());
        }
      };
    }
  },

  REPEAT_REQUESTS("A request that a client repeats takes effect again.", Profile.NETWORK) {
    @Override
    public Assembly assembly() {
      return new Assembly() {
        @Override
        public Command command(Command command) {
          return command instanceof Command.InSession in ? in.command() : command;
        }
      };
    }
  };

  private final String says;
  private final Profile profile;

  BrokenRule(String says, Profile profile) {
    this.says = says;
    this.profile = profile;
  }

  /**
   * Finds a rule by name.
   *
   * @throws IllegalArgumentException if the name is unknown
   */
  public static BrokenRule of(String name) {
    return Names.find(values(), BrokenRule::describe, name);
  }

  /** Returns the name on the command line, such as {@code vote-twice}. */
  public String describe() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns what nodes do without the rule, as a sentence. */
  public String says() {
    return says;
  }

  /** Returns the faults under which a promise breaks soonest. */
  public Profile profile() {
    return profile;
  }

  /** Returns nodes that never force these files. */
  static Assembly neverForcing(Predicate<String> files) {
    return new Assembly() {
      @Override
      public Disk disk(Disk disk) {
        return new ForwardingDisk(disk) {
          @Override
          public DiskFile create(String name) throws IOException {
            return unforced(name, super.create(name));
          }

          @Override
          public DiskFile open(String name) throws IOException {
            return unforced(name, super.open(name));
          }

          private DiskFile unforced(String name, DiskFile file) {
            return !files.test(name)
                ? file
                : new ForwardingFile(file) {
                  @Override
                  public void force() {}
                };
          }
        };
      }
    };
  }

  /** Returns the rules of the Raft core. */
  Rules rules() {
    return Rules.SOUND;
  }

  /** Returns the parts of nodes that leave the rule out. */
  public Assembly assembly() {
    Rules broken = rules();
    return new Assembly() {
      @Override
      public Rules rules() {
        return broken;
      }
    };
  }
}
