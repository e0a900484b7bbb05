package io.mq.ctl.cli.observe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.ctl.cluster.admin.AdminClient.LogExcerpt;
import io.mq.shared.journal.JournalEvent.Cell;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class EntryTableTest {

  private static EntryTable.Column node(String name, long after, long commit, long... terms) {
    List<Cell> entries = LongStream.of(terms).mapToObj(term -> new Cell(term, "put", "a")).toList();
    return new EntryTable.Column(
        name,
        "follower",
        Optional.of(
            new EntryTable.Part(3, commit, after + terms.length, new LogExcerpt(after, entries))));
  }

  @Test
  void entries_that_differ_are_uncommitted_missing_compacted_or_unknown_look_different() {
    EntryTable table =
        new EntryTable(
            List.of(
                node("n1", 0, 1, 1, 2),
                node("n2", 1, 2, 3, 3),
                new EntryTable.Column("n3", "down", Optional.empty())),
            1,
            3);

    assertEquals(
        List.of(
            "[1, t1 put, snapshot, ?]",
            "[2, *(t2 put), *t3 put, ?]",
            "[3, -, (t3 put), ?]",
            "[commit, 1, 2, ?]",
            "[term, 3, 3, ?]",
            "[role, follower, follower, down]"),
        table.sideBySide().objects().stream().map(row -> row.values().toString()).toList());
    assertEquals(
        "{node=n1, index=2, term=2, command=put, committed=false, differs=true}",
        table.rows().objects().get(1).toString());
  }
}
