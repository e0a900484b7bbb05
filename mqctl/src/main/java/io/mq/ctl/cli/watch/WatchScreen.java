package io.mq.ctl.cli.watch;

import io.mq.ctl.cli.shell.Tty;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jline.terminal.Attributes;
import org.jline.terminal.Size;
import org.jline.terminal.Terminal;
import org.jline.terminal.Terminal.Signal;
import org.jline.terminal.Terminal.SignalHandler;
import org.jline.utils.AttributedString;
import org.jline.utils.Display;
import org.jline.utils.InfoCmp.Capability;

/** The live view on a terminal, with keys that act on nodes. Confined to one thread. */
public final class WatchScreen {

  private static final long REDRAW_MILLIS = 250;
  private static final int PAGE = 5;

  private static final String CTRL_C = "\u0003";
  private static final String CTRL_L = "\f";
  private static final String CTRL_Z = "\u001a";
  private static final String PAGE_UP = "\u001b[5~";
  private static final String PAGE_DOWN = "\u001b[6~";

  private final Tty tty;
  private final Terminal terminal;
  private final Probe probe;
  private final Function<List<String>, String> commands;
  private final boolean coloured;
  private List<NodeId> nodes = List.of();
  private Optional<NodeId> selected = Optional.empty();
  private int scrolledBack;
  private String message = "";
  private Optional<Future<String>> running = Optional.empty();
  private volatile boolean over;
  private boolean showsHelp;

  /** The command that waits for a yes; empty if there is no question. */
  private List<String> asked = List.of();

  /** Whether the screen may hold what the display does not know of, as after a resize. */
  private final AtomicBoolean isDirty = new AtomicBoolean(true);

  /**
   * Creates a view on a terminal.
   *
   * @param commands runs a command of {@code mqctl} and returns what it has printed
   */
  public WatchScreen(
      Tty tty, Probe probe, Function<List<String>, String> commands, boolean coloured) {
    this.tty = tty;
    this.terminal = tty.terminal();
    this.probe = probe;
    this.commands = commands;
    this.coloured = coloured;
  }

  /** Shows the cluster until q, Ctrl-C or its removal, and restores the screen. */
  public void run() {
    SignalHandler before = terminal.handle(Signal.INT, _ -> over = true);
    SignalHandler beforeResize = terminal.handle(Signal.WINCH, _ -> isDirty.set(true));
    Attributes attributes = terminal.enterRawMode();
    enterScreen();
    try (ExecutorService worker = Executors.newSingleThreadExecutor(WatchScreen::daemon)) {
      loop(worker);
      worker.shutdownNow();
    } finally {
      leaveScreen();
      terminal.setAttributes(attributes);
      terminal.handle(Signal.INT, before);
      terminal.handle(Signal.WINCH, beforeResize);
      terminal.flush();
    }
  }

  private void enterScreen() {
    terminal.puts(Capability.enter_ca_mode);
    terminal.puts(Capability.keypad_xmit);
    terminal.puts(Capability.cursor_invisible);
    isDirty.set(true);
  }

  private void leaveScreen() {
    terminal.puts(Capability.cursor_visible);
    terminal.puts(Capability.keypad_local);
    terminal.puts(Capability.exit_ca_mode);
  }

  private static Thread daemon(Runnable task) {
    return Thread.ofPlatform().daemon().name("watch-action").unstarted(task);
  }

  private void loop(ExecutorService worker) {
    Display display = new Display(terminal, true);
    KeyReader keys = new KeyReader(terminal.reader());
    while (!over) {
      settle();
      nodes = probe.nodes();
      if (selected.filter(nodes::contains).isEmpty()) {
        selected = nodes.stream().findFirst();
      }
      Optional<Snapshot> snapshot =
          probe.snapshot(
              selected,
              scrolledBack,
              asked.isEmpty()
                  ? message
                  : String.join(" ", asked) + "? y does it, any other key cancels");
      if (snapshot.isEmpty() || selected.isEmpty()) {
        return;
      }
      draw(display, snapshot.get());
      keys.next(REDRAW_MILLIS).ifPresent(typed -> press(typed, worker));
    }
  }

  private void draw(Display display, Snapshot snapshot) {
    boolean mustClear = isDirty.getAndSet(false);
    Size size = terminal.getSize();
    display.resize(size);
    if (mustClear) {
      display.clear();
    }
    List<AttributedString> lines =
        showsHelp
            ? Frame.help(size.getColumns(), size.getRows())
            : Frame.of(snapshot, size.getColumns(), size.getRows());
    display.update(coloured ? lines : lines.stream().map(WatchScreen::plain).toList(), -1);
  }

  private static AttributedString plain(AttributedString line) {
    return new AttributedString(line.toString());
  }

  private void press(String typed, ExecutorService worker) {
    if (showsHelp || !asked.isEmpty()) {
      message = "";
      if (!asked.isEmpty() && "y".equalsIgnoreCase(typed)) {
        act(worker, asked.toArray(String[]::new));
      }
      showsHelp = false;
      asked = List.of();
      over |= typed.equals(CTRL_C) || typed.equals(KeyReader.CTRL_D);
      return;
    }
    String node = selected.orElseThrow().toString();
    switch (typed) {
      // A terminal sends an arrow key in one of two forms, depending on its mode.
      case "\u001b[A", "\u001bOA" -> select(nodes.indexOf(selected.orElseThrow()) - 1);
      case "\u001b[B", "\u001bOB" -> select(nodes.indexOf(selected.orElseThrow()) + 1);
      case "1", "2", "3", "4", "5", "6", "7", "8", "9" -> select(Integer.parseInt(typed) - 1);
      case PAGE_UP -> scrolledBack = Math.min(Probe.MAX_EVENTS, scrolledBack + PAGE);
      case PAGE_DOWN -> scrolledBack = Math.max(0, scrolledBack - PAGE);
      case "k" -> asked = List.of("kill", node);
      case "r", "s" -> {
        if (probe.is(selected.orElseThrow(), Condition.DOWN)) {
          act(worker, "restart", node);
        } else {
          asked = List.of("restart", node);
        }
      }
      case "p" -> {
        if (probe.is(selected.orElseThrow(), Condition.PAUSED)) {
          act(worker, "resume", node);
        } else {
          asked = List.of("pause", node);
        }
      }
      case "i" -> asked = List.of("isolate", node);
      case "?" -> showsHelp = true;
      case "h" -> act(worker, "heal");
      case CTRL_L -> isDirty.set(true);
      case CTRL_Z -> {
        leaveScreen();
        tty.suspend();
        enterScreen();
      }
      case "q", "Q", CTRL_C, KeyReader.CTRL_D -> over = true;
      default -> message = "";
    }
  }

  private void select(int index) {
    selected = Optional.of(nodes.get(Math.clamp(index, 0, nodes.size() - 1)));
  }

  /** Runs one command at a time, so that they do not queue up behind a slow one. */
  private void act(ExecutorService worker, String... command) {
    if (running.isPresent()) {
      message = "Wait until the last command is done.";
      return;
    }
    List<String> words = List.of(command);
    message = String.join(" ", words) + " ...";
    running = Optional.of(worker.submit(() -> commands.apply(words)));
  }

  private void settle() {
    running
        .filter(Future::isDone)
        .ifPresent(done -> {
          message =
              switch (done.state()) {
                case SUCCESS -> done.resultNow();
                case FAILED -> "" + done.exceptionNow().getMessage();
                case CANCELLED, RUNNING -> "";
              };
          running = Optional.empty();
        });
  }
}
