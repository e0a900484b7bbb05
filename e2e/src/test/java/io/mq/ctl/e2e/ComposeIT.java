package io.mq.ctl.e2e;

import static io.mq.ctl.Waits.waitFor;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.e2e.Tool.Ended;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Compose files with the real podman, and a stand-in for the image of Redis. */
@EnabledOnOs(OS.LINUX)
class ComposeIT {

  private static final Path RESOURCES = Tool.root().resolve("e2e/src/test/resources/io/mq/ctl/e2e");
  private static final String IMAGE = "docker.io/library/redis:7 redis-server redis-cli";

  /** Has one image, which podman does not have. */
  private static final String DOCKER =
      """
      #!/bin/sh
      case "$1 $2 $3" in
        "image inspect only-docker") cat "${0%/*}/image.json" ;;
        "image save "*) cat "${0%/*}/image.tar" ;;
        *) exit 1 ;;
      esac
      """;

  private static final String SHOP =
      """
      name: shop
      services:
        db:
          image: redis:7
          container_name: mine
          command: redis-server /etc/redis.conf
          volumes: [kept:/data, ./redis.conf:/etc/redis.conf:ro, exchange:/exchange]
          ports: ["16379:6379"]
          healthcheck: {test: [CMD, redis-cli, ping]}
        fill:
          image: only-docker
          pull_policy: never
          entrypoint: [sh, -c, 'redis-cli -h db set motto "$$MOTTO" > /exchange/filled']
          environment: {MOTTO: "it's {port} $$5"}
          volumes: [exchange:/exchange]
          depends_on: {db: {condition: service_healthy}}
        web:
          image: docker.io/library/redis:7
          build: {context: ., dockerfile_inline: "FROM redis:7\\nRUN echo built > /origin"}
          init: true
          restart: on-failure
          command: [sh, -c, 'echo start >> /data/starts; [ $$(grep -c . /data/starts) != 1 ] && sleep 999']
          healthcheck: {test: '[ $$(grep -c . /data/starts) = 2 ]'}
          volumes: [./files:/data]
          depends_on: {fill: {condition: service_completed_successfully}}
      volumes: {kept: {name: mine}, exchange: {}}
      """;

  @TempDir Path folder;
  private final Map<String, String> variables = new HashMap<>();
  private Tool mqctl;

  /** Gives podman a store of its own, which stands for the user's. */
  @BeforeEach
  void open() throws IOException {
    Stream.of("podman", "crun", "catatonit", "newuidmap", "docker-compose", "redis-server")
        .forEach(RequiredProgram::find);
    Path bin = Files.createDirectory(folder.resolve("bin"));
    Path storage =
        Files.writeString(
            folder.resolve("storage.conf"),
            """
            [storage]
            driver = "vfs"
            graphroot = "%1$s/store"
            rootless_storage_path = "%1$s/store"
            runroot = "%1$s/run"
            """
                .formatted(folder));
    variables.put("CONTAINERS_STORAGE_CONF", storage.toString());
    variables.put("PATH", bin + ":" + System.getenv("PATH"));
    variables.put("FSYNC", "no");
    mqctl = new Tool(variables);
  }

  @AfterEach
  void close() throws IOException, InterruptedException {
    if (mqctl != null) {
      mqctl.close();
      shell("rm -rf store 2> /dev/null || podman unshare rm -rf store");
    }
  }

  private ProcessBuilder builder(String... command) {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().putAll(variables);
    return builder.redirectErrorStream(true);
  }

  private String shell(String script) throws IOException, InterruptedException {
    Process shell = builder("sh", "-ec", script, RESOURCES.toString()).start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, shell.waitFor(), output);
    return output;
  }

  @Test
  void services_run_as_with_docker_and_nothing_of_the_user_changes() throws Exception {
    assertTrue(
        Files.writeString(folder.resolve("bin/docker"), DOCKER).toFile().setExecutable(true));
    Files.writeString(folder.resolve("redis.conf"), "protected-mode no\nsave 3600 1\n");
    Files.writeString(Files.createDirectory(folder.resolve("files")).resolve("note"), "mine\n");
    shell(
        """
        id=$("$0/image.sh" %s)
        podman image inspect "$id" > bin/image.json
        podman image save "$id" > bin/image.tar
        podman create --network none --name mine --volume mine:/data redis:7 true
        echo mine > store/volumes/mine/_data/dump.rdb
        """
            .formatted(IMAGE));
    String belongings =
        """
        podman ps --all --format '{{.ID}} {{.Names}} {{.State}}'
        podman images --filter dangling=false --format '{{.ID}} {{.Names}}'
        find files redis.conf store/volumes -printf '%p %U %m %s %T@\\n' | sort
        """;
    String before = shell(belongings);
    Path file = Files.writeString(folder.resolve("compose.yaml"), SHOP);

    // A temporary cluster takes a free port instead of the one that the file publishes.
    String script =
        """
        cluster up --temporary -f %s
        exec client -- redis-cli -p 16379 get motto
        exec db -- cat /exchange/filled
        exec web -- sh -c 'cat /origin /data/note; echo changed > /data/note'
        exec db -- sh -c 'echo its own file > /tmp/file'
        stop db
        start db
        exec mine -- sh -c 'redis-cli get motto; cat /tmp/file; grep Uid /proc/1/status'
        """
            .formatted(file);
    Ended run =
        mqctl.runProgram(
            mqctl.launcher(),
            "run",
            Files.writeString(folder.resolve("story.mq"), script).toString());

    assertSays(
        0,
        "it's \\{port} \\$5\n.*OK\n.*built\nmine\n.*it's \\{port} \\$5\nits own file\nUid:\t999",
        run);
    assertEquals(before, shell(belongings));
    assertEquals(List.of(), clusters(mqctl.state()));
  }

  @Test
  void names_are_those_of_running_containers_and_keys_act_as_with_docker() throws Exception {
    shell("\"$0/image.sh\" tools getent stat");
    Path file =
        Files.writeString(
            folder.resolve("compose.yaml"),
            """
            x-idle: &idle {image: tools, entrypoint: [sleep, "999"], stop_signal: SIGKILL}
            services:
              api: {<<: *idle, scale: 2}
              app:
                <<: *idle
                read_only: true
                user: server
                group_add: ["3000"]
                working_dir: /not/in/image
                configs: [{source: key, target: /key, uid: "999", mode: 0400}]
            configs: {key: {content: secret}}
            """);
    String script =
        """
        cluster up --temporary -f %s
        exec app -- sh -c 'id -G; stat -c %%u:%%a /key; pwd; test -w /tmp || echo read-only'
        exec app -- sh -c 'echo found $(getent hosts api | grep -c 10.77.0.[12])'
        kill api-1
        exec app -- sh -c 'getent hosts api; getent hosts api-1 || echo "is \\\\ gone"'
        start api-1
        exec app -- getent hosts api-1
        """
            .formatted(file);

    Ended run =
        mqctl.runProgram(
            mqctl.launcher(),
            "run",
            Files.writeString(folder.resolve("story.mq"), script).toString());

    assertSays(
        0,
        """
        999 3000
        999:400
        /not/in/image
        read-only
        .*found 2
        .*10.77.0.2 +api
        is \\\\ gone
        .*10.77.0.1 +api-1\
        """,
        run);
  }

  @Test
  void the_example_loses_a_write_in_a_power_loss() throws Exception {
    shell("\"$0/image.sh\" " + IMAGE);
    Path schedule =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            """
            duration: 5m
            linger: 0s
            faults: [{kind: power-loss, nodes: primary, before: reply incr, times: 2, for: 0s}]
            """);

    Ended run =
        mqctl.run(
            "chaos run -f %s -c 1 --schedule %s --runs %s -- /counter.sh"
                .formatted(
                    Tool.root().resolve("examples/compose/compose.yaml"),
                    schedule,
                    folder.resolve("runs")));

    assertSays(4, "VIOLATION .*the counter went back", run);
  }

  /** A power loss cannot reach the shared volume, which must not keep it from Redis. */
  @Test
  void a_search_finds_the_worker_that_exits_and_spares_a_job_that_has_ended() throws Exception {
    shell("\"$0/image.sh\" " + IMAGE);
    Path example = Tool.root().resolve("examples/jobs");
    Path more =
        Files.writeString(
            folder.resolve("more.yaml"),
            """
            services:
              seed: {image: "redis:7", command: id, volumes: [exchange:/exchange]}
              worker: {volumes: [exchange:/exchange], depends_on: [seed]}
            volumes: {exchange: {}}
            """);

    Ended run =
        mqctl.run(
            "chaos search -f %s -f %s --only power-loss,seed:kill --confirm 1 --runs %s -- %s"
                .formatted(
                    example.resolve("compose.yaml"),
                    more,
                    folder.resolve("runs"),
                    example.resolve("test.sh")));

    assertSays(
        4,
        "kill +- +done[^\n"
            + "]*\n"
            + "power-loss +worker EXITS +-.*VIOLATION After redis lost power, worker exited with 1"
            + " and stayed down: [^\n"
            + "]*\n(?!.*the last calls of).* worker \\| .*It has shown in 2 of 2 tries",
        run);
  }

  /** Each run of the test needs the note in the volume, and the one beside it. */
  @Test
  void a_recreated_service_keeps_its_volumes_and_is_blamed_only_if_it_has_some() throws Exception {
    shell("\"$0/image.sh\" " + IMAGE + " && mkdir project");
    Path file =
        Files.writeString(
            folder.resolve("project/compose.yaml"),
            """
            name: shop
            x-redis: &redis {image: "redis:7", healthcheck: {test: [CMD, redis-cli, ping]}}
            services:
              kept:
                <<: *redis
                command: redis-server --protected-mode no --dir /data --appendfsync always --appendonly yes
                volumes: [data:/data]
              lost:
                <<: *redis
                command: redis-server --protected-mode no --dir /tmp --appendonly yes
                tmpfs: [/data] # instead of the volume of the image
                environment: {NOTE: mine}
            volumes: {data: {}}
            x-mq: {run: lost}
            """);
    String test =
        """
        for host in kept.shop_default lost; do
          [ -e /written ] || redis-cli -h $host set note "$NOTE"
          [ "$(redis-cli -h $host get note)" = mine ] || exit 1
        done
        : > /written
        """;

    Ended run =
        mqctl.run(
            "",
            "chaos",
            "search",
            "-f",
            file.toString(),
            // The power loss puts the cluster under supervision, which must not change who is
            // blamed.
            "--only=kept:power-loss,kept:recreate,lost:recreate",
            "--for=100ms",
            "--jobs=1",
            "--runs=" + folder.resolve("runs"),
            "--",
            "sh",
            "-c",
            test);

    assertSays(
        0,
        "KEPT +LOST.*\nrecreate +back in [^\n]*no volume\n.*lost has no volume, so it came back",
        run);
  }

  @Test
  void results_have_no_value_that_compose_has_filled_in() throws Exception {
    shell("\"$0/image.sh\" " + IMAGE + " && mkdir project");
    Path project = folder.resolve("project");
    Files.writeString(project.resolve(".env"), "SIZE=" + PrivateValuesIT.CANARY);
    Files.writeString(project.resolve("db.env"), "SHAPE=" + PrivateValuesIT.CANARY);
    Files.writeString(
        project.resolve("compose.yaml"),
        """
        services:
          db:
            image: redis:7
            command: [sh, -c, "exec redis-server --protected-mode no", sh, "${COLOR}", "${SIZE}"]
            environment: [COLOR, "OTHER=${SIZE}"]
            env_file: db.env
            healthcheck: {test: [CMD, redis-cli, echo, "${COLOR}"]}
        x-mq: {setup: [test, "${COLOR}"], version: ["false", "${SIZE}"]}
        """);

    Ended run =
        mqctl.shell(
            project,
            "COLOR=%s mqctl chaos search -f compose.yaml --only kill --skip points --for 500ms --junit runs/junit.xml -- redis-cli -h db ping"
                .formatted(PrivateValuesIT.CANARY));

    assertSays(0, "OK The system came back", run);
    Files.writeString(project.resolve("runs/printed"), run.toString());
    PrivateValuesIT.assertNoValueIn(project.resolve("runs"));
  }

  @Test
  void a_power_loss_is_refused_if_it_would_miss_the_data() throws Exception {
    shell("tar -c -T /dev/null | podman import - empty");
    Path file =
        Files.writeString(
            folder.resolve("compose.yaml"), "services: {app: {image: empty, command: app}}");

    Ended run = mqctl.run("chaos run -f " + file + " --faults power-loss -- true");

    assertSays(2, "app has no volume on which disk faults could act; .* x-mq.data.app", run);
  }

  @Test
  void faults_act_without_root_and_nothing_is_left_after_sigkill() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(
        folder.resolve("schedule.yaml"),
        """
        duration: 10m
        faults:
          - {at: 1s, kind: kill, nodes: replica-1, for: 1s}
          - {at: 2s, kind: partition, nodes: "primary | rest", for: 2s}
          - {at: 5s, kind: power-loss, nodes: primary, for: 10m}
        """);
    String script =
        """
        "$MQ/e2e/src/test/resources/io/mq/ctl/e2e/image.sh" %s
        exec "$MQ/mqctl/bin/mqctl" chaos run -f "$MQ/examples/compose/compose.yaml" -c 1 \\
          --schedule ../schedule.yaml -- sh -c 'timeout 1 redis-cli -h primary incr n || exit 75'
        """
            .formatted(IMAGE);
    Path output = folder.resolve("output");
    Process run =
        builder(RESOURCES.resolve("without-root.sh").toString(), Tool.root().toString(), script)
            .redirectOutput(output.toFile())
            .start();
    Path home = folder.resolve("home");
    List<ProcessHandle> started = new ArrayList<>();
    try {
      // On a busy machine the partition begins late, and ends after the power loss.
      for (String line : List.of("lost power", "affected")) {
        waitFor(line).until(() -> !run.isAlive() || Files.readString(output).contains(line));
      }
      assertSays(
          0,
          "kill: replica-1 killed(?=.* affected [1-9]).* primary lost power, which dropped [1-9]",
          new Ended(0, Files.readString(output), ""));
      Path cluster = clusters(home.resolve("state")).getFirst();
      ProcessHandle supervisor = process(cluster.resolve("pid")).orElseThrow();
      // The replica that was killed may still be starting.
      waitFor("both replicas")
          .until(() -> supervisor.descendants().filter(ComposeIT::isRedis).count() == 2);
      started.add(supervisor);
      started.addAll(supervisor.descendants().toList());
      started.addAll(run.descendants().toList());
    } finally {
      run.destroyForcibly().waitFor();
      endPauseProcess(home);
    }

    waitFor("the end of all processes")
        .until(() -> started.stream().noneMatch(ProcessHandle::isAlive));
    // The guard deletes the files only after the processes have ended.
    waitFor("the removal of the cluster").until(() -> clusters(home.resolve("state")).isEmpty());
  }

  @Test
  void a_build_leaves_nothing_after_sigkill() throws Exception {
    Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));
    Files.writeString(
        folder.resolve("compose.yaml"),
        "services: {app: {build: {context: bin, dockerfile_inline: \"FROM redis:7\\n"
            + "RUN sleep 600\"}}}");
    String script =
        """
        "$MQ/e2e/src/test/resources/io/mq/ctl/e2e/image.sh" %s
        mkdir tmp
        TMPDIR=$PWD/tmp "$MQ/mqctl/bin/mqctl" chaos run -f ../compose.yaml -- true &
        until [ -e ../building ]; do kill -0 $!; sleep 0.1; done
        kill -9 $!
        until [ -z "$(ls tmp)" ]; do sleep 0.1; done
        test -z "$(podman ps --all --external --quiet)"
        """
            .formatted(IMAGE);
    Path output = folder.resolve("output");
    Process run =
        builder(RESOURCES.resolve("without-root.sh").toString(), Tool.root().toString(), script)
            .redirectOutput(output.toFile())
            .start();
    try {
      waitFor("the step of the build")
          .until(() -> !run.isAlive() || run.descendants().anyMatch(ComposeIT::isLongSleep));
      List<ProcessHandle> started = run.descendants().toList();
      Files.createFile(folder.resolve("building"));

      waitFor("the end of the script").until(() -> !run.isAlive());
      assertEquals(0, run.exitValue(), Files.readString(output));
      waitFor("the end of all processes")
          .until(() -> started.stream().noneMatch(ProcessHandle::isAlive));
    } finally {
      run.destroyForcibly();
      endPauseProcess(folder.resolve("home"));
    }
  }

  private static boolean isLongSleep(ProcessHandle process) {
    return process.info().commandLine().orElse("").endsWith("sleep 600");
  }

  private static boolean isRedis(ProcessHandle process) {
    try {
      return Files.readString(Path.of("/proc/" + process.pid() + "/comm")).equals("redis-server\n");
    } catch (IOException e) {
      return false; // It was a test that has ended.
    }
  }

  /** Rootless podman keeps its user namespace alive with this process. */
  private static void endPauseProcess(Path home) throws IOException {
    Path file = home.resolve("run/libpod/tmp/pause.pid");
    if (Files.exists(file)) {
      process(file).ifPresent(ProcessHandle::destroyForcibly);
    }
  }

  private static Optional<ProcessHandle> process(Path pidFile) throws IOException {
    return ProcessHandle.of(Long.parseLong(Files.readString(pidFile).strip()));
  }

  private static List<Path> clusters(Path state) throws IOException {
    try (Stream<Path> all = Files.list(state.resolve("mqctl/clusters"))) {
      return all.toList();
    }
  }

  private static void assertSays(int status, String pattern, Ended ended) {
    assertEquals(status, ended.status(), ended.toString());
    assertTrue((ended.out() + ended.err()).matches("(?s).*" + pattern + ".*"), ended.toString());
  }

  @Test
  void a_new_container_gets_a_new_host_name_after_the_old_one_has_had_its_time() throws Exception {
    shell("\"$0/image.sh\" " + IMAGE);
    Path file =
        Files.writeString(
            folder.resolve("compose.yaml"),
            """
            services:
              seed: {image: "redis:7", entrypoint: [sh, -c, exit 3]}
              store:
                image: redis:7
                entrypoint: [sh, /run.sh]
                stop_grace_period: 5m
                ports: ["6379:6379", "20000-20110:20000-20110"]
                volumes: [./run.sh:/run.sh:ro]
                depends_on: {seed: {condition: service_completed_successfully, required: false}}
            """);
    Files.writeString(
        folder.resolve("run.sh"),
        """
        trap 'sleep 11; echo stopped in order; exit' TERM
        echo "host $HOSTNAME"
        redis-server --protected-mode no --bind "$HOSTNAME" &
        wait
        """);
    Path schedule =
        Files.writeString(
            folder.resolve("schedule.yaml"),
            "{duration: 60s, linger: 0s, faults: [{kind: recreate, nodes: store, for: 0s}]}");

    Ended run =
        mqctl.run(
            "chaos run -f %s --schedule %s --back-within 1m --runs %s -- redis-cli -e ping"
                .formatted(file, schedule, folder.resolve("runs")));

    assertSays(0, "OK", run);
    String log = Files.readString(folder.resolve("runs/latest/logs/n1.log"));
    assertTrue(log.matches("(?s).*stopped in order.*host [0-9a-f]{12}\n.*"), log);
  }
}
