package io.mq.node.server.http;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Invocable.InvocationType;

/**
 * Sends the body of a response in steps, by which the {@link TransferBudget} finds slow clients. A
 * body of one step takes one write and gets a {@code Content-Length}. Only the methods of {@link
 * OutputStream} block. Not thread-safe.
 */
final class ResponseStream extends OutputStream {

  private final Transport response;
  private final Transfer transfer;
  private byte[] unsent = {};
  private int length;
  private boolean isBroken;

  ResponseStream(Transport response, Transfer transfer) {
    this.response = response;
    this.transfer = transfer;
  }

  /** Sends a whole body, and then calls {@code whenSent} with the failure or null. */
  void sendWhole(byte[] body, Consumer<Throwable> whenSent) {
    if (body.length > Transfer.STEP_BYTES) {
      response.responseHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
    }
    sendRest(ByteBuffer.wrap(body), whenSent);
  }

  /** Sends the end of what was written to this stream; otherwise like {@link #sendWhole}. */
  void finish(Consumer<Throwable> whenSent) {
    sendRest(ByteBuffer.wrap(unsent, 0, length), whenSent);
  }

  private void sendRest(ByteBuffer rest, Consumer<Throwable> whenSent) {
    while (true) {
      ByteBuffer step =
          rest.slice(rest.position(), Math.min(rest.remaining(), Transfer.STEP_BYTES));
      rest.position(rest.position() + step.remaining());
      Callback.Completable sent = send(step, !rest.hasRemaining());
      if (sent.state() != Future.State.SUCCESS || !rest.hasRemaining()) {
        var _ =
            sent.whenComplete((_, failure) -> {
              transfer.stopWaitingForClient();
              if (failure == null && rest.hasRemaining()) {
                sendRest(rest, whenSent);
              } else {
                whenSent.accept(failure);
              }
            });
        return;
      }
      transfer.stopWaitingForClient();
    }
  }

  private Callback.Completable send(ByteBuffer step, boolean isLast) {
    Callback.Completable sent = new Callback.Completable(InvocationType.NON_BLOCKING);
    response.write(isLast, step, sent);
    if (!sent.isDone()) {
      transfer.waitForClient();
    }
    return sent;
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int count) throws IOException {
    for (int done = 0; done < count; ) {
      if (length == Transfer.STEP_BYTES) {
        flush();
      }
      int next = Math.min(count - done, Transfer.STEP_BYTES - length);
      if (length + next > unsent.length) {
        unsent = Arrays.copyOf(unsent, length == 0 ? next : Transfer.STEP_BYTES);
      }
      System.arraycopy(bytes, offset + done, unsent, length, next);
      length += next;
      done += next;
    }
  }

  @Override
  public void flush() throws IOException {
    if (!response.isCommitted()
        && !response.responseHeaders().contains(HttpHeader.CONTENT_LENGTH)) {
      // Also on a connection that closes afterwards: only chunks show that a body is incomplete.
      response.responseHeaders().put(HttpHeader.TRANSFER_ENCODING, "chunked");
    }
    try {
      send(ByteBuffer.wrap(unsent, 0, length), false).get();
      length = 0;
    } catch (ExecutionException e) {
      isBroken = true;
      throw new IOException("the client has disconnected or is too slow", e);
    } catch (InterruptedException e) {
      isBroken = true;
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the server is stopping");
    } finally {
      transfer.stopWaitingForClient();
    }
  }

  /** Returns true if a write has failed, so that the client gets nothing more. */
  boolean isBroken() {
    return isBroken;
  }
}
