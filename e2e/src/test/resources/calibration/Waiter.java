import java.io.File;
import java.io.IOException;
import java.util.concurrent.locks.LockSupport;

/** Waits for times of day again and again, and ends if waits end before their time. */
final class Waiter {

  public static void main(String[] arguments) throws IOException {
    var _ = new File("java-waits").createNewFile();
    for (int early = 0; early < 5; ) {
      long end = System.currentTimeMillis() + 20;
      LockSupport.parkUntil(end);
      early = System.currentTimeMillis() < end ? early + 1 : 0;
    }
  }
}
