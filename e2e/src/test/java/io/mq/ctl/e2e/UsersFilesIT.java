package io.mq.ctl.e2e;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.chaos.store.RunFolder;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Neither nodes nor faults change the files of the user. */
@EnabledOnOs(OS.LINUX)
class UsersFilesIT {

  private static final String IDLE = "nodes: 3\ncommand: sleep 600\nready: test -n ready\n";

  @TempDir Path project;
  private Tool mqctl;

  @BeforeEach
  void open() throws IOException {
    mqctl = new Tool();
  }

  @AfterEach
  void close() throws IOException {
    mqctl.close();
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(project.resolve(name).getParent());
    return Files.writeString(project.resolve(name), text);
  }

  /** The script runs as an ordinary user, in a home folder that also holds the cluster. */
  @Test
  void a_node_changes_only_what_the_cluster_file_names() throws Exception {
    Files.setPosixFilePermissions(project, PosixFilePermissions.fromString("rwxr-xr-x"));
    String script =
        """
        set -x
        PATH=$MQ/mqctl/bin:$PATH
        mkdir -p 'my,shop:1/data' .cache && cd 'my,shop:1'
        echo real | tee data/orders old app.conf >/dev/null
        cat >server <<'END'
        #!/bin/sh -e
        mkdir -p "$1"; echo test >"$1/orders"; echo changed >>"$2"
        cd "$3"; echo test >>data/orders; rm -f old; touch new ~/.cache/new ~/new
        hostname >reports/last; exec sleep 600
        END
        chmod +x server
        cat >cluster.yaml <<'END'
        nodes: 1
        sandbox: true
        command: ./server data app.conf {folder}
        ready: test -s "{folder}/reports/last"
        writable: [reports]
        END
        is() { test "$(echo $1)" = "$2"; }
        mqctl cluster up -f cluster.yaml
        rm reports/last
        mqctl restart n1
        is "$(mqctl exec n1 -- sh -c 'cat data/orders; ls old new 2>/dev/null')" 'real test test new'
        is "$(cd ~/state/mqctl/clusters/default/n1/data && cat data/orders app.conf)" \\
          'test real changed changed'
        mqctl exec client -- touch from-client
        mqctl cluster down --purge
        is "$(cat data/orders old app.conf reports/last)" 'real real real n1'
        is "$(ls; ls ~/.cache ~/state/mqctl/clusters | grep -v :)" \\
          'app.conf cluster.yaml data from-client old reports server'
        test ! -e ~/new
        """;
    Path launcher = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e/without-root.sh");
    Path output = project.resolve("output");

    Process run =
        new ProcessBuilder(launcher.toString(), Tool.root().toString(), script)
            .directory(project.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();

    assertEquals(0, run.waitFor(), Files.readString(output));
  }

  @Test
  void nodes_read_the_project_as_it_is_at_their_start_and_change_only_copies() throws Exception {
    Path linked = write("elsewhere/linked", "real");
    Path page = write("public/page", "first");
    Files.createSymbolicLink(page.resolveSibling("link"), linked);
    write("conf/app.ini", "");
    write("conf/more.ini", "included");
    write("server.sh", "cat $1/page ${2%/*}/more.ini $1/link >seen; exec sleep 600");
    String nodes =
        "nodes: 1\ncommand: sh server.sh public conf/app.ini\nready: grep -q real {data}/seen";
    Path data = mqctl.folder("default").resolve("n1/data");

    mqctl.run("cluster up -f " + write("cluster.yaml", nodes)).done();
    assertEquals("firstincludedreal", Files.readString(data.resolve("seen")));

    write("public/page", "second");
    write("conf/more.ini", "edited");
    Files.writeString(data.resolve("conf/more.ini"), "own");
    Files.delete(data.resolve("seen"));
    mqctl.run("restart n1").done();
    assertEquals("secondownreal", Files.readString(data.resolve("seen")));

    Files.writeString(data.resolve("public/link"), "changed");
    assertEquals("real", Files.readString(linked));
  }

  @Test
  void a_run_records_that_a_node_began_with_the_users_data() throws IOException {
    Path orders = write("data/orders", "real");
    write("server.sh", "echo test >>$1/orders; exec sleep 600");
    write(
        "cluster.yaml",
        "nodes: 1\ncommand: sh server.sh data\nready: grep -q test {data}/data/orders");

    mqctl.run(
        "chaos run --faults none --duration 1s --runs %1$s/runs -f %1$s/cluster.yaml -- true"
            .formatted(project));

    String evidence = Files.readString(new RunFolder(project.resolve("runs/latest")).evidence());
    assertTrue(evidence.contains("n1 changed its copy of " + orders.getParent()), evidence);
    assertEquals("real", Files.readString(orders));
  }

  @Test
  void nothing_runs_unannounced_in_another_folder(@TempDir Path elsewhere) throws Exception {
    mqctl.run("cluster up -f " + write("cluster.yaml", IDLE + "sandbox: true")).done();
    String fromElsewhere = "cd " + elsewhere + " && exec " + mqctl.launcher();

    Ended exec = mqctl.runProgram(Path.of("/bin/sh"), "-c", fromElsewhere + " exec n1 -- pwd");
    Ended run =
        mqctl.runProgram(
            Path.of("/bin/sh"), "-c", fromElsewhere + " chaos run --faults none -- true");

    assertEquals("/tmp", exec.done());
    assertTrue(exec.err().contains("n1 does not have the folder"), exec.toString());
    assertEquals(2, run.status(), run.toString());
    assertTrue(run.err().contains("does not have the folder"), run.toString());
  }

  @Test
  void a_run_records_that_nodes_may_have_meant_to_share_a_file() throws IOException {
    String nodes =
        """
        nodes: 2
        sandbox: true
        command: [sh, -c, 'cd {folder}; [ {node} = n1 ] || echo {node} >>store/all; echo {node} | tee -a a.log >{data}/up; exec sleep 600']
        ready: test -s {data}/up
        files: {"{folder}/conf/given": text}
        """;
    Path all = write("store/all", "");
    String run =
        "chaos run --faults none --duration 1s --runs %1$s/runs -f %1$s/cluster.yaml -- true"
            .formatted(project);
    Path evidence = new RunFolder(project.resolve("runs/latest")).evidence();

    write("cluster.yaml", nodes);
    assertEquals(5, mqctl.run(run).status(), "no fault was injected");
    assertTrue(Files.readString(evidence).contains("n2 wrote its own copy of " + all));
    assertEquals(List.of(), Files.readAllLines(all));

    write("cluster.yaml", nodes + "writable: [store]");
    assertEquals(5, mqctl.run(run).status(), "no fault was injected");
    assertFalse(Files.readString(evidence).contains("distortion"), "logs and given files");
    assertEquals(List.of("n2"), Files.readAllLines(all));
  }

  @Test
  void damage_hits_only_files_that_the_node_has_made() throws IOException {
    Path notes = write("mine/n1/old/notes.log", "mine");
    write("mine/n1/diary.log", "mine");
    String fields = "keeps_data: true\ndata: mine\ndamage: '**.log'";
    mqctl.run("cluster up -f " + write("cluster.yaml", IDLE + fields)).done();
    mqctl.run("kill n1").done();
    Path rotated = Files.move(project.resolve("mine/n1/diary.log"), notes.resolveSibling("1.log"));

    assertEquals(1, mqctl.run("fault add truncate n1").status());
    assertEquals(1, mqctl.run("fault add bit-flip n1").status());
    Path own = write("mine/n1/old/own.log", "the node's");
    mqctl.run("fault add truncate n1").done();

    assertTrue(Files.size(own) < "the node's".length());
    assertEquals("mine mine", Files.readString(notes) + " " + Files.readString(rotated));
    // Earlier releases kept no record.
    Files.delete(mqctl.folder("default").resolve("n1/data-before"));
    assertEquals(2, mqctl.run("fault add truncate n1").status());
  }

  @Test
  void a_link_does_not_lead_a_given_file_out_of_the_data_folder() throws IOException {
    Path outside = Files.createDirectory(project.resolve("outside"));
    Files.createSymbolicLink(write("mine/n1/a", "").resolveSibling("conf"), outside);
    String fields = "data: mine\nfiles: {conf/app.conf: text}";

    Ended up = mqctl.run("cluster up -f " + write("cluster.yaml", IDLE + fields));

    assertTrue(up.err().contains("outside the data folder"), up.toString());
    assertFalse(Files.exists(outside.resolve("app.conf")));
  }
}
