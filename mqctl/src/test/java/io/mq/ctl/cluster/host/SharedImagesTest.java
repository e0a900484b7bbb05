package io.mq.ctl.cluster.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.cluster.state.ClusterFolder;
import io.mq.ctl.support.Progress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedImagesTest {

  @TempDir Path home;

  private Path linkOf(String name, boolean isTemporary) throws IOException {
    ClusterFolder cluster =
        new ClusterFolder(Files.createDirectories(home.resolve("clusters/" + name)));
    if (isTemporary) {
      Files.createFile(cluster.ownerFile());
    }
    Path link = cluster.path().resolve("containers/store");
    SharedImages.link(cluster, link);
    return link;
  }

  @Test
  void temporary_clusters_share_one_folder_that_outlives_each_but_not_all() throws IOException {
    Path shared;
    try (SharedImages _ = new SharedImages()) {
      shared = linkOf("first", true).toRealPath();
      Path image = Files.createFile(shared.resolve("image"));
      new ClusterFolder(home.resolve("clusters/first")).delete(Progress.NONE);

      assertEquals(shared, linkOf("second", true).toRealPath());
      assertTrue(Files.exists(image));
      assertFalse(Files.exists(linkOf("lasting", false)));
    }

    assertFalse(Files.exists(shared));
    assertFalse(Files.isSymbolicLink(linkOf("later", true)));
  }

  @Test
  void only_a_folder_whose_owner_has_ended_is_removed() throws IOException {
    ClusterFolder abandoned = new ClusterFolder(Files.createDirectory(home.resolve("images-old")));
    Files.setLastModifiedTime(Files.createFile(abandoned.ownerFile()), FileTime.fromMillis(0));
    Path foreign = Files.createDirectory(home.resolve("images-mine"));

    try (SharedImages _ = new SharedImages()) {
      assertTrue(Files.exists(linkOf("first", true)));
    }

    assertFalse(Files.exists(abandoned.path()));
    assertTrue(Files.exists(foreign));
  }
}
