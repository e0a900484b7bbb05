package io.mq.ctl.search;

import io.mq.ctl.search.loop.Entry;
import io.mq.ctl.search.loop.Progress;
import io.mq.ctl.search.loop.Replay;
import io.mq.ctl.search.store.SearchFolder;
import io.mq.ctl.search.store.Shards;
import io.mq.ctl.search.words.SearchResult;
import io.mq.ctl.search.words.TrialKeys;
import io.mq.ctl.support.finding.AcceptedFindings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Gives the shards of a search one result. It runs nothing. */
public final class ShardCheck {

  private ShardCheck() {}

  /**
   * Judges the trials of all shards together, and writes the result to a new folder.
   *
   * @throws io.mq.ctl.support.ClusterException unless the folders are shards of one search
   */
  public static SearchResult run(List<Path> folders, AcceptedFindings accepted) throws IOException {
    Shards shards = Shards.open(folders);
    Entry.Call call =
        new Entry.Call(shards.call().layout(), shards.call().options(), accepted.entries());
    TrialKeys keys = new TrialKeys(accepted, call.layout());
    Replay replay = new Replay(TrialKeys::accepting);
    try (SearchFolder folder = shards.merge(replay)) {
      folder.append(List.of(call));
      replay.add(call);
      Progress progress = replay.progress().orElseThrow();
      SearchResult result =
          new SearchResult(
              folder.path(), progress, keys, SearchResult.Stop.CHECKED, shards.missing());
      Search.conclude(folder, progress, keys, result);
      return result;
    }
  }
}
