package io.mq.ctl.cluster.compose;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.mq.ctl.RequiredProgram;
import io.mq.ctl.cluster.config.ClusterFile;
import io.mq.ctl.cluster.config.ClusterFileReader;
import io.mq.ctl.cluster.config.ClusterSource;
import io.mq.ctl.cluster.config.Container;
import io.mq.ctl.cluster.config.Container.Data;
import io.mq.ctl.cluster.config.Container.Dependency;
import io.mq.ctl.cluster.config.Container.HealthCheck;
import io.mq.ctl.cluster.config.Container.Mount;
import io.mq.ctl.cluster.config.Container.Mount.Kind;
import io.mq.ctl.cluster.config.Container.Role;
import io.mq.ctl.cluster.config.Fields;
import io.mq.ctl.support.ClusterException;
import io.mq.shared.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compose files, resolved by the real Docker Compose, with stand-ins for podman and docker. */
class ComposeFileIT {

  /** Has the images for which a file exists. Podman can pull and build if its file says so. */
  private static final String ENGINE =
      """
      #!/bin/sh
      me=${0##*/} here=${0%/*}
      echo "$me $*" >> "$here/calls"
      case $1 in
        image) [ -e "$here/$me-${3##*/}" ] && while read -r line; do echo "$line"; done < "$here/image" ;;
        pull) [ -e "$here/$me-pulls" ] && : > "$here/$me-${3##*/}" ;;
        build)
          [ -e "$here/$me-builds" ] || { echo "step 1 failed" >&2; exit 1; }
          for word; do case $word in --iidfile=*) echo built > "${word#*=}"; esac; done
          : > "$here/$me-built" ;;
        *) exit 1
      esac
      """;

  private static final String IMAGE =
      """
      [{"Id": "sha256:%s", "Config": {"Entrypoint": ["/entry"], "Cmd": ["serve"], "User": "app",
        "Env": ["PATH=/bin", "MODE=slow"], "WorkingDir": "/srv", "StopSignal": "SIGINT",
        "ExposedPorts": {"514/udp": {}, "5432/tcp": {}}}}]
      """
          .formatted("a".repeat(64));

  @TempDir Path folder;
  private Path bin;
  private final List<String> warnings = new ArrayList<>();

  @BeforeEach
  void install() throws IOException {
    bin = Files.createDirectory(folder.resolve("bin"));
    install(
        "docker-compose",
        "#!/bin/sh\nexec '%s' \"$@\"".formatted(RequiredProgram.find("docker-compose")));
    for (String program : List.of("podman", "docker", "crun")) {
      install(program, ENGINE);
    }
    Files.writeString(bin.resolve("image"), IMAGE);
    has("podman-app");
  }

  private void install(String program, String script) throws IOException {
    assertTrue(Files.writeString(bin.resolve(program), script).toFile().setExecutable(true));
  }

  private void has(String what) throws IOException {
    Files.writeString(bin.resolve(what), "");
  }

  private ClusterFile read(String text) throws IOException, ConfigException {
    return read(ClusterSource.of(write("compose.yaml", text)));
  }

  private Path write(String name, String text) throws IOException {
    Files.createDirectories(folder.resolve(name).getParent());
    return Files.writeString(folder.resolve(name), text);
  }

  private List<String> services(ClusterSource source) throws ConfigException {
    return read(source).description().get(Fields.CONTAINERS).stream()
        .map(Container::service)
        .toList();
  }

  private ClusterFile read(ClusterSource source) throws ConfigException {
    Map<String, String> environment =
        Map.of("PATH", bin.toString(), "HOME", folder.toString(), "TOKEN", "it's {port}");
    return ComposeFile.read(source, environment, warnings::add, _ -> {});
  }

  private List<Container> containers(String text) throws IOException, ConfigException {
    return read(text).description().get(Fields.CONTAINERS);
  }

  private String refusal(String text) {
    String message = assertThrows(ConfigException.class, () -> read(text)).getMessage();
    return message.replace(folder.resolve("compose.yaml") + ": ", "");
  }

  @Test
  void an_everyday_file_becomes_one_node_for_each_container() throws Exception {
    ClusterFile file =
        read(
            """
            version: "3.8"
            name: shop
            x-common: &common {image: app, restart: unless-stopped, logging: {driver: local}}
            services:
              web:
                <<: *common
                command: serve --motto "a $$HOME"
                environment: [MODE=fast, TOKEN, UNSET]
                deploy: {replicas: 2}
                ports: ["8080:80"]
                mem_limit: 1g
                depends_on:
                  db: {condition: service_healthy}
                  migrate: {condition: service_completed_successfully}
              db:
                <<: *common
                networks: {default: {aliases: [postgres]}}
                healthcheck: {test: ready, interval: 1m30s, start_period: 3m}
              migrate: {image: app, entrypoint: /migrate}
              debug: {image: missing, profiles: [debug]}
            x-mq: {spare: [db]}
            """);

    List<Container> all = file.description().get(Fields.CONTAINERS);
    assertEquals(
        List.of("web", "web", "db", "migrate"), all.stream().map(Container::service).toList());
    assertEquals(
        List.of(Role.TARGET, Role.TARGET, Role.SPARED, Role.JOB),
        all.stream().map(Container::role).toList());
    assertEquals(
        List.of(80, 80, 5432, 5432),
        file.nodes().stream().map(node -> node.port().orElseThrow()).toList());
    assertEquals("[8080:n1:80, n2:80]", file.description().get(Fields.PUBLISH).toString());
    Container web = all.get(1);
    assertEquals(
        List.of("web-2", "web", "shop-web-2", "web-2.shop_default"), web.names().subList(0, 4));
    assertEquals(List.of("/entry", "serve", "--motto", "a $HOME"), web.program().command());
    assertEquals(
        List.of("PATH=/bin", "MODE=fast", "TOKEN=it's {port}"), web.program().environment());
    assertEquals("always", web.program().restart());
    assertEquals(
        List.of(new Dependency("db", true, false), new Dependency("migrate", true, false)),
        web.dependencies());
    assertEquals(List.of("db", "postgres", "shop-db-1"), all.get(2).names().subList(0, 3));
    assertEquals(
        Optional.of(new HealthCheck(List.of("/bin/sh", "-c", "ready"), 90_000, 30_000, 3, 180_000)),
        all.get(2).health());
    assertEquals(Optional.of(510_000L), file.description().find(Fields.START_TIMEOUT));
    assertEquals(List.of("/migrate"), all.get(3).program().command());
    assertEquals(List.of("limits do not apply in the sandbox: services.web.mem_limit."), warnings);
    // The saved state holds the description in the same form.
    assertEquals(
        file.description(),
        new ClusterFileReader(warnings::add).parse(file.toYaml(), false).description());
  }

  @Test
  void only_a_volume_of_its_own_counts_as_the_data_of_a_service() throws Exception {
    Files.writeString(folder.resolve("app.conf"), "");

    List<Container> all =
        containers(
            """
            services:
              a: {image: app, volumes: ["own:/data", "./app.conf:/app.conf", "./bin:/scripts"]}
              b: {image: app, volumes: ["./app.conf:/app.conf", "./bin:/scripts:ro"]}
              c: {image: app, volumes: ["both:/in", "./missing:/data"]}
              d: {image: app, volumes: ["both:/out"]}
              e: {image: app}
            volumes: {own: {}, both: {}}
            x-mq:
              data: {d: /var/lib/d, e: []}
            """);

    assertEquals(
        List.of(Data.IN_OWN_VOLUMES, Data.UNKNOWN, Data.SHARED, Data.IN_OWN_VOLUMES, Data.NONE),
        all.stream().map(Container::data).toList());
    assertEquals(
        List.of(
            new Mount(Kind.VOLUME, "both", "/in", false, false),
            new Mount(Kind.COPY, folder.resolve("missing").toString(), "/data", false, true)),
        all.get(2).mounts());
    assertFalse(Files.exists(folder.resolve("missing")));
  }

  @Test
  void all_keys_that_cannot_be_honoured_are_refused_by_name_before_anything_is_built() {
    assertEquals(
        "services.a.network_mode, services.a.privileged, services.a.cap_add (SYS_ADMIN) would reach"
            + " outside the sandbox, and mqctl does not support services.a.mac_address,"
            + " services.b.networks.default.ipv4_address; remove that from the file",
        refusal(
            """
            services:
              a:
                build: .
                privileged: true
                network_mode: host
                cap_add: [IPC_LOCK, SYS_ADMIN]
                mac_address: "02:00:00:00:00:01"
              b:
                image: app
                volumes: ["old:/data"]
                networks: {default: {ipv4_address: 172.16.0.5}}
            volumes: {old: {external: true}}
            """));
    assertEquals(
        "services.a.volumes[0] (/var/run/docker.sock) would reach outside the sandbox; remove that"
            + " from the file",
        refusal("services: {a: {build: ., volumes: ['/var/run/docker.sock:/docker.sock']}}"));
    assertFalse(Files.exists(bin.resolve("calls")));
  }

  @Test
  void the_refusal_of_a_service_gives_the_option_that_leaves_it_out() throws Exception {
    String text =
        """
        services:
          app: {image: app, depends_on: {proxy: {condition: service_healthy}}}
          proxy: {image: traefik, volumes: ["/var/run/docker.sock:/docker.sock"]}
          stats: {image: cadvisor, privileged: true}
        """;
    List<Path> files = List.of(folder.resolve("compose.yaml"));

    assertTrue(refusal(text).endsWith("; to run the other services, add --without proxy,stats"));
    assertEquals(
        List.of("app"),
        services(new ClusterSource(files, List.of(), List.of(), List.of("proxy", "stats"))));
  }

  @Test
  void several_files_profiles_and_env_files_count_as_with_compose() throws Exception {
    Path base = write("compose.yaml", "services: {web: {image: '${IMAGE:-missing}'}}");
    Path tests = write("tests.yaml", "services: {seed: {image: app, profiles: [seed]}}");
    Path spare = write("mq.yaml", "x-mq: {spare: [seed]}");
    Path variables = write("ci.env", "IMAGE=app\r\n");

    assertEquals(
        List.of("web", "seed"),
        services(
            new ClusterSource(
                List.of(base, tests, spare),
                List.of("seed", "sed"),
                List.of(variables),
                List.of())));
    assertEquals(List.of("no service has the profile sed."), warnings);
  }

  @Test
  void a_folder_has_its_override_file_and_needs_no_name_that_compose_likes() throws Exception {
    Path base = write("__/compose.yaml", "services: {web: {image: app}}");
    Path override = write("__/compose.override.yaml", "services: {db: {image: app}}");

    assertEquals(List.of("db", "web"), services(ClusterSource.of(base.getParent())));
    assertEquals(List.of(), warnings);
    assertEquals(List.of("web"), services(ClusterSource.of(base)));
    assertTrue(warnings.getFirst().endsWith("add -f " + override + "."), warnings.toString());
  }

  @Test
  void a_compose_file_is_recognized_however_an_editor_has_saved_it() throws Exception {
    for (String text :
        List.of(
            "\uFEFFservices:\r\n  a: &a {image: app}\r\n  b: *a\r\n",
            "# Ours\n---\n  x-a: &a {image: app}\n  services:\n    nodes: *a\n",
            "{\"services\": {\"nodes\": {\"image\": \"app\"}}}")) {
      assertTrue(ComposeFile.is(ClusterSource.of(write("a.yaml", text))), text);
    }
    assertFalse(ComposeFile.is(ClusterSource.of(write("a.yaml", "nodes: 3\nenv: {services: a}"))));
  }

  @Test
  void what_the_sandbox_cannot_give_is_named_in_a_warning() throws Exception {
    var _ =
        read(
            """
            services:
              a:
                image: app
                ports: ["514:514/udp"]
                extra_hosts: ["host.docker.internal:host-gateway"]
                volumes: ["old:/old", "nfs:/nfs"]
            volumes: {old: {external: true}, nfs: {driver_opts: {type: nfs}}}
            """);

    assertEquals(
        List.of(
            "these have no effect in the sandbox: services.a.ports[0] (udp),"
                + " services.a.extra_hosts[0] (host-gateway).",
            "these volumes are empty ones of the cluster, and yours stay untouched: nfs, old."),
        warnings);
  }

  @Test
  void a_variable_without_a_value_is_unset_and_an_address_loses_its_brackets() throws Exception {
    Container app =
        containers("services: {a: {image: app, environment: [MODE], extra_hosts: ['six=[::1]']}}")
            .getFirst();

    assertEquals(List.of("PATH=/bin"), app.program().environment());
    assertEquals(List.of("::1 six"), app.hosts());
  }

  @Test
  void a_derived_name_yields_to_those_of_the_file_and_is_never_refused() throws Exception {
    String longName = "z".repeat(70);

    List<Container> all =
        containers(
            """
            name: p
            services:
              app: {image: app}
              n1: {image: app}
              web: {image: app, scale: 2}
              web-1: {image: app}
              %s: {image: app}
            """
                .formatted(longName));

    assertEquals(List.of("n1", "p-n1-1"), all.getFirst().names().subList(0, 2));
    assertEquals(
        List.of("web", "p-web-1", "web.p_default", "p-web-1.p_default"), all.get(2).names());
    assertTrue(all.getLast().names().getFirst().matches("[0-9a-f]{12}"));
    assertTrue(all.getLast().names().contains(longName));
  }

  @Test
  void a_service_with_its_own_name_server_or_resolver_gets_none_of_ours() throws Exception {
    var _ = write("resolv.conf", "");

    List<Container> all =
        containers(
            """
            services:
              a: {image: app, expose: [53/udp]}
              b: {image: app, volumes: ["./resolv.conf:/etc/resolv.conf"]}
              c: {image: app}
            """);

    assertEquals(List.of(false, false, true), all.stream().map(Container::usesDns).toList());
  }

  @Test
  void mistakes_in_x_mq_are_named() {
    String services = "services: {a: {image: app}}\nx-mq: ";

    assertEquals(
        "x-mq.spare[0]: expected one of the services a; got \"b\"",
        refusal(services + "{spare: [b]}"));
    assertEquals(
        "every service is spared from faults; take one out of x-mq.spare",
        refusal(services + "{tests: a}"));
    assertTrue(refusal(services + "{spared: [a]}").startsWith("x-mq.spared: unknown field;"));
    assertTrue(refusal(services + "{ready: 0}").startsWith("x-mq.ready: expected a whole number"));
    assertTrue(
        refusal(services + "{fail_on_log: ['(']}")
            .startsWith("x-mq.fail_on_log[0]: expected a regular expression"));
  }

  @Test
  void an_image_comes_from_podman_or_docker_and_is_pulled_only_if_neither_has_it()
      throws Exception {
    has("docker-app");
    has("docker-private");
    has("podman-pulls");

    List<Container> all =
        containers("services: {a: {image: app}, b: {image: private}, c: {image: team/new}}");

    assertEquals(
        List.of("podman", "docker", "podman"),
        all.stream().map(each -> each.image().engine()).toList());
    assertEquals(
        List.of("podman pull --quiet docker.io/team/new"),
        calls().stream().filter(call -> call.contains(" pull ")).toList());
  }

  @Test
  void a_limit_of_0_restarts_is_none() throws Exception {
    assertEquals(
        "on-failure",
        containers("services: {a: {image: app, restart: 'on-failure:0'}}")
            .getFirst()
            .program()
            .restart());
  }

  @Test
  void a_build_moves_no_tag_and_falls_back_to_docker() throws Exception {
    String text = "services: {a: {image: app, build: {context: ., args: [V=1]}}, b: {image: app}}";
    String failure = assertThrows(ClusterException.class, () -> read(text)).getMessage();
    assertEquals("podman cannot build the image of a:\n  step 1 failed", failure);

    has("docker-builds");

    assertEquals(
        List.of("docker", "docker"),
        containers(text).stream().map(each -> each.image().engine()).toList());
    assertTrue(calls().getFirst().endsWith("--build-arg=V=1 " + folder), calls().toString());
    assertTrue(calls().stream().noneMatch(call -> call.matches(".* (-t|--tag|app)\\b.*")));
  }

  @Test
  void what_is_missing_is_named_with_its_remedy() throws IOException {
    Files.delete(bin.resolve("crun"));
    install("docker-compose", "#!/bin/sh\necho 1.29.2\n");

    assertEquals(
        List.of("crun", "Docker Compose 2 or later"),
        new Tools(Map.of("PATH", bin.toString()))
            .missing().stream().map(Tools.Missing::what).toList());
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(bin.resolve("calls"));
  }
}
