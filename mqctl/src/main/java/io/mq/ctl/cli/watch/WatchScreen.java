package io.mq.ctl.cli.watch;

import io.mq.ctl.cli.shell.Tty;
import io.mq.ctl.cluster.admin.NodeHealth.Condition;
import io.mq.shared.id.NodeId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jline.keymap.KeyMap;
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

  private enum Key {
    UP,
    DOWN,
    BACK,
    FORTH,
    KILL,
    RESTART,
    PAUSE,
    ISOLATE,
    HEAL,
    REDRAW,
    HELP,
    SUSPEND,
    QUIT,
    DIGIT,
    OTHER
  }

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
    KeyMap<Key> bindings = bindings();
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
      keys.next(REDRAW_MILLIS)
          .ifPresent(
              typed ->
                  press(
                      Objects.requireNonNullElse(bindings.getBound(typed), Key.OTHER),
                      typed,
                      worker));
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

  private KeyMap<Key> bindings() {
    KeyMap<Key> map = new KeyMap<>();
    bind(map, Key.UP, Capability.key_up, "\u001b[A");
    bind(map, Key.DOWN, Capability.key_down, "\u001b[B");
    bind(map, Key.BACK, Capability.key_ppage, "\u001b[5~");
    bind(map, Key.FORTH, Capability.key_npage, "\u001b[6~");
    map.bind(Key.REDRAW, KeyMap.ctrl('L'));
    map.bind(Key.HELP, "?");
    map.bind(Key.SUSPEND, KeyMap.ctrl('Z'));
    map.bind(Key.KILL, "k");
    map.bind(Key.RESTART, "r", "s");
    map.bind(Key.PAUSE, "p");
    map.bind(Key.ISOLATE, "i");
    map.bind(Key.HEAL, "h");
    map.bind(Key.QUIT, "q", "Q", KeyMap.ctrl('C'), KeyMap.ctrl('D'));
    IntStream.rangeClosed(1, 9).forEach(digit -> map.bind(Key.DIGIT, Integer.toString(digit)));
    return map;
  }

  /** Binds the sequence of the terminal's description, and the usual one in case it is wrong. */
  private void bind(KeyMap<Key> map, Key key, Capability capability, String usual) {
    map.bind(key, usual);
    String sent = KeyMap.key(terminal, capability);
    if (sent != null && !sent.isEmpty()) {
      map.bind(key, sent);
    }
  }

  private void press(Key key, String typed, ExecutorService worker) {
    if (showsHelp || !asked.isEmpty()) {
      message = "";
      if (!asked.isEmpty() && "y".equalsIgnoreCase(typed)) {
        act(worker, asked.toArray(String[]::new));
      }
      showsHelp = false;
      asked = List.of();
      over |= key == Key.QUIT && !"q".equalsIgnoreCase(typed);
      return;
    }
    String node = selected.orElseThrow().toString();
    switch (key) {
      case UP -> select(nodes.indexOf(selected.orElseThrow()) - 1);
      case DOWN -> select(nodes.indexOf(selected.orElseThrow()) + 1);
      case DIGIT -> select(Integer.parseInt(typed) - 1);
      case BACK -> scrolledBack = Math.min(Probe.MAX_EVENTS, scrolledBack + PAGE);
      case FORTH -> scrolledBack = Math.max(0, scrolledBack - PAGE);
      case KILL -> asked = List.of("kill", node);
      case RESTART -> {
        if (probe.is(selected.orElseThrow(), Condition.DOWN)) {
          act(worker, "restart", node);
        } else {
          asked = List.of("restart", node);
        }
      }
      case PAUSE -> {
        if (probe.is(selected.orElseThrow(), Condition.PAUSED)) {
          act(worker, "resume", node);
        } else {
          asked = List.of("pause", node);
        }
      }
      case ISOLATE -> asked = List.of("isolate", node);
      case HELP -> showsHelp = true;
      case HEAL -> act(worker, "heal");
      case REDRAW -> isDirty.set(true);
      case SUSPEND -> {
        leaveScreen();
        tty.suspend();
        enterScreen();
      }
      case QUIT -> over = true;
      case OTHER -> message = "";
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
        .ifPresent(
            done -> {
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
