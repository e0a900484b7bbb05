package io.mq.ctl.search.store;

import io.mq.ctl.chaos.faults.Outage;
import io.mq.ctl.chaos.faults.Situation;
import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.model.Job;
import io.mq.ctl.search.model.Layout;
import io.mq.ctl.search.model.Options;
import io.mq.ctl.search.model.Result;
import io.mq.ctl.search.model.Service;
import io.mq.ctl.search.model.Task;
import io.mq.ctl.support.finding.AcceptedEntry;
import io.mq.shared.json.Json;
import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The entries of a search as JSON. Each has its {@code type}, and the fields of its record. The
 * records below spell out those that {@link JsonObject#as} cannot read.
 */
public final class EntryJson {

  private static final String TYPE = "type";

  /** A {@link Service}, whose outages are a set. */
  public record Member(
      String node,
      String name,
      String group,
      String selector,
      boolean isContainer,
      List<Outage> fits,
      boolean isStock) {

    private static Member of(Service it) {
      List<Outage> fits = it.fits().stream().sorted().toList();
      return new Member(
          it.node(), it.name(), it.group(), it.selector(), it.isContainer(), fits, it.isStock());
    }

    private Service service() {
      return new Service(node, name, group, selector, isContainer, Set.copyOf(fits), isStock);
    }
  }

  /** A {@link Layout} without its services. */
  public record Shape(
      int targetCount,
      Layout.Load load,
      boolean keepsData,
      boolean hasPoints,
      boolean hasOneProgram,
      List<Situation> situations,
      List<Layout.Misfit> misfits) {}

  private EntryJson() {}

  /** Returns an entry as an object. */
  public static Map<String, Object> write(Entry entry) {
    return switch (entry) {
      case Entry.Call call -> {
        Map<String, Object> fields = typed("call", call);
        fields.put("layout", layout(call.layout()));
        yield fields;
      }
      case Entry.Inherited it -> typed("inherited", it);
      case Entry.Converted it ->
          Json.object(TYPE, "converted", "state", it.state(), "layout", layout(it.layout()));
      case Entry.OfShard(List<Entry> entries) ->
          Json.object(TYPE, "shard", "entries", entries.stream().map(EntryJson::write).toList());
      case Entry.Ran run -> typed(type(run.job().task()), run);
      case Entry.NotStarted it -> typed("not-started", it);
      case Entry.Stopped it -> typed("stopped", it);
      case Entry.Spent it -> typed("spent", it);
    };
  }

  private static Map<String, Object> typed(String type, Record record) {
    Map<String, Object> fields = Json.object(TYPE, type);
    fields.putAll(Json.fields(record));
    return fields;
  }

  private static Map<String, Object> layout(Layout layout) {
    Map<String, Object> fields = Json.fields(layout);
    fields.put("services", layout.services().stream().map(Member::of).map(Json::fields).toList());
    return fields;
  }

  private static String type(Task task) {
    return switch (task) {
      case Task.Start _ -> throw new IllegalArgumentException("a start has no result");
      case Task.Baseline _ -> "baseline";
      case Task.Pair _ -> "pair";
      case Task.Try _ -> "try";
      case Task.Repeat _ -> "repeat";
      case Task.Watch _ -> "watch";
      case Task.Control _ -> "control";
    };
  }

  /** Reads what {@link #write} has written. */
  public static Entry read(JsonObject json) throws JsonException {
    return switch (json.text(TYPE)) {
      case "call" ->
          new Entry.Call(
              layout(json.object("layout")),
              json.object("options").as(Options.class),
              json.all("accepted", AcceptedEntry.class));
      case "inherited" -> json.as(Entry.Inherited.class);
      case "converted" -> OldSearch.convert(json.object("state"), layout(json.object("layout")));
      case "shard" -> {
        List<Entry> entries = new ArrayList<>();
        for (JsonObject each : json.objects("entries")) {
          entries.add(read(each));
        }
        yield new Entry.OfShard(entries);
      }
      case "not-started" -> json.as(Entry.NotStarted.class);
      case "stopped" -> json.as(Entry.Stopped.class);
      case "spent" -> json.as(Entry.Spent.class);
      default -> run(json);
    };
  }

  private static Layout layout(JsonObject json) throws JsonException {
    Shape shape = json.as(Shape.class);
    return new Layout(
        json.all("services", Member.class).stream().map(Member::service).toList(),
        shape.targetCount(),
        shape.load(),
        shape.keepsData(),
        shape.hasPoints(),
        shape.hasOneProgram(),
        shape.situations(),
        shape.misfits());
  }

  private static Entry.Ran run(JsonObject json) throws JsonException {
    JsonObject job = json.object("job");
    return new Entry.Ran(
        Math.toIntExact(json.number("number")),
        new Job(
            Math.toIntExact(job.number("lane")),
            job.truth("isFresh", false),
            job.truth("isSupervised", false),
            task(json, job.object("task"))),
        json.all("past", Job.Step.class),
        json.truth("wasAlone", false),
        json.truth("hasFixedJobs", false),
        json.object("result").as(Result.class));
  }

  private static Task task(JsonObject run, JsonObject task) throws JsonException {
    return switch (run.text(TYPE)) {
      case "baseline" -> task.as(Task.Baseline.class);
      case "pair" -> task.as(Task.Pair.class);
      case "try" -> task.as(Task.Try.class);
      case "repeat" -> task.as(Task.Repeat.class);
      case "watch" -> task.as(Task.Watch.class);
      case "control" -> {
        List<Integer> findings = new ArrayList<>();
        for (Object id : task.fields().get("findings") instanceof List<?> ids ? ids : List.of()) {
          findings.add(Math.toIntExact(new JsonObject(Json.object("id", id)).number("id")));
        }
        yield new Task.Control(findings, task.object("script").as(Task.Script.class));
      }
      default -> throw run.wrong(TYPE, "the type of an entry");
    };
  }
}
