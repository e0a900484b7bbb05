package io.mq.node.server.http;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets one request at a time pass from Jetty through Javalin to its route, which takes
 * microseconds. The routes themselves run side by side.
 *
 * <p>Javalin's servlets initialize their fields during the first requests, without a lock. One
 * request could then find a field without a value, and its initializer already cleared by another;
 * it would get a NullPointerException, and its client the status 500.
 */
final class RoutingLock implements Filter {

  private final ReentrantLock lock = new ReentrantLock();

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain javalin)
      throws IOException, ServletException {
    lock.lock();
    try {
      javalin.doFilter(request, response);
    } finally {
      release();
    }
  }

  /** Lets the next request in. Does nothing if the request of this thread has done so before. */
  void release() {
    if (lock.isHeldByCurrentThread()) {
      lock.unlock();
    }
  }
}
