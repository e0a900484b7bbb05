package io.mq.node.replica;

/**
 * The memory for the answer to one request. The replica reserves it before it takes or reads
 * messages, because messages that were taken but cannot be sent to the client would be lost. Called
 * on the event loop's thread. The owner releases what is left when the answer has been sent.
 */
public interface AnswerMemory {

  /** For requests whose answers contain no messages, and for simulations. */
  AnswerMemory UNLIMITED =
      new AnswerMemory() {
        @Override
        public boolean reserve(long bytes) {
          return true;
        }

        @Override
        public void release(long bytes) {}
      };

  /** Reserves more memory. Returns false if there is not enough, which fails the request. */
  boolean reserve(long bytes);

  /** Releases memory that was reserved. */
  void release(long bytes);
}
