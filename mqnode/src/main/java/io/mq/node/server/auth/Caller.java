package io.mq.node.server.auth;

import io.mq.node.server.auth.Accounts.Account;
import io.mq.node.server.auth.Accounts.Proof;
import io.mq.node.server.auth.DeniedException.Reason;
import io.mq.shared.config.Right;
import io.mq.shared.config.User;
import java.util.List;
import java.util.Optional;

/** Who sent a request, with the rights that the user had when it was authenticated. Immutable. */
public final class Caller {

  /** The caller on a port without users, who may do everything. */
  public static final Caller ANYONE = new Caller(null, null);

  private final Proof proof;
  private final Account account;

  Caller(Proof proof, Account account) {
    this.proof = proof;
    this.account = account;
  }

  Proof proof() {
    return proof;
  }

  /** Returns the name of the user; empty for {@link #ANYONE}. */
  public Optional<String> name() {
    return Optional.ofNullable(account).map(known -> known.user().name());
  }

  /** Returns false for {@link #ANYONE}. */
  public boolean isUser() {
    return account != null;
  }

  /** Returns true if the caller has any right on a topic, and so may know of it. */
  public boolean sees(String topic) {
    return !isUser() || account.user().sees(topic);
  }

  /** Rejects a caller without any right on a topic. */
  public void requireAnyRight(String topic) throws DeniedException {
    if (!sees(topic)) {
      throw missing("has no right on topic " + topic + "; any right is enough");
    }
  }

  /** Rejects a caller without a right on a topic. */
  public void require(Right right, String topic) throws DeniedException {
    require(right, topic, "");
  }

  /**
   * Like {@link #require(Right, String)}, for a right that the caller may not expect to need.
   *
   * @param why continues the error message
   */
  public void require(Right right, String topic, String why) throws DeniedException {
    if (isUser() && !account.user().has(right, topic)) {
      throw missing("lacks the right " + right.word() + " on topic " + topic + why);
    }
  }

  /** Rejects a caller who may not produce, consume and manage on all topics. */
  public void requireAllRights(String why) throws DeniedException {
    for (Right right : List.of(Right.PRODUCE, Right.CONSUME, Right.MANAGE)) {
      if (isUser() && !account.user().has(right, "")) {
        throw missing("lacks the right " + right.word() + " on all topics" + why);
      }
    }
  }

  private DeniedException missing(String what) {
    User user = account.user();
    return new DeniedException(Reason.MISSING_RIGHT, "user " + user.name() + " " + what);
  }

  /** Returns the number by which this caller knows a session; see {@link SessionIds}. */
  public long sessionNumber(long id) {
    return isUser() ? account.sessions().encrypt(id) : id;
  }

  /** Reverses {@link #sessionNumber}. For the number of another user, the id is of no session. */
  public long sessionId(long number) {
    return isUser() ? account.sessions().decrypt(number) : number;
  }
}
