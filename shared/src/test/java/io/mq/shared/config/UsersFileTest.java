package io.mq.shared.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The file of users. */
final class UsersFileTest {

  private static final String SECRET = "hunter2hunter2hunter2";

  private static List<User> parse(String text) throws ConfigException {
    return UsersFile.parse(Path.of("users.yaml"), text);
  }

  @Test
  void rights_name_one_topic_unless_they_end_with_a_star_and_do_not_imply_each_other()
      throws Exception {
    User user =
        parse("users: [{name: shop, produce: orders, manage: [tmp-*, 2024], monitor: ['*']}]")
            .getFirst();

    assertTrue(user.has(Right.PRODUCE, "orders"));
    assertFalse(user.has(Right.PRODUCE, "orders-payroll") || user.has(Right.MANAGE, "tmp"));
    assertFalse(user.has(Right.PRODUCE, "order") || user.has(Right.PRODUCE, "Orders"));
    assertTrue(user.has(Right.MANAGE, "tmp-1") && user.has(Right.MANAGE, "2024"));
    assertFalse(user.has(Right.CONSUME, "tmp-1") || user.has(Right.PRODUCE, "tmp-1"));
    assertTrue(user.sees("anything"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "users:\n- name: shop\n  consume:\n  - orders\n",
        "# ours\nusers:\n- name: shop\n  consume:\n  - orders\n",
        "users:\n  - name: shop\n    consume: [orders]\n",
        "{\"users\": [{\"name\": \"shop\", \"consume\": [\"orders\"]}]}"
      })
  void a_name_without_a_star_is_exact_whatever_the_layout_of_the_file(String text)
      throws Exception {
    assertEquals(List.of("orders"), parse(text).getFirst().topics().get(Right.CONSUME));
  }

  @Test
  void unusual_values_that_can_only_mean_one_thing_are_accepted() throws Exception {
    String text =
        """
        ---
        users:
          - name: a
            secret: pa$$w0rd{with}${signs
            previous_secret: null
            produce: [all, "my topic", orders.*, $SYS/, "[eu]", "literal:a,b*"]
            consume:
              - my topic
        ---
        # nothing more
        """;

    User user = parse(text).getFirst();

    assertEquals(
        List.of("all", "my topic", "orders.*", "$SYS/", "[eu]", "a,b*"),
        user.topics().get(Right.PRODUCE));
    assertEquals(List.of("my topic"), user.topics().get(Right.CONSUME));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "users: [];---;users: [{name: a}]                  | line 3: the file has a second"
            + " document",
        "users:;- name: a;  secret: #hunter2hunter2hunter2 | line 3: secret must have",
        "users:;- name: a;  produce:;  - a;    - b         | line 4: an entry of produce looks like"
      })
  void what_yaml_would_drop_or_join_is_an_error(String lines, String expected) {
    String message =
        assertThrows(ConfigException.class, () -> parse(lines.replace(';', '\n'))).getMessage();

    assertTrue(message.contains(expected), message);
  }

  @Test
  void a_secret_may_end_in_a_line_break() throws Exception {
    User user = parse("users:\n- name: a\n  secret: |\n    " + SECRET + "\n").getFirst();

    assertEquals(List.of(SECRET), user.secrets());
  }

  @Test
  void json_may_be_indented_with_tabs() throws Exception {
    assertEquals("[a]", parse("{\n\t\"users\": [\n\t\t{\"name\": \"a\"}\n\t]\n}").toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "*", "a*", "null", "~", "no", "007", "1e5", "#a", "a: b", "'", "\"", "&a", "- a", " a ",
        "ü", "!a", "%", "@", "`", "|", "\\", "a,b", "a b", "*.fifo", "true", "all", "literal:a",
            "${A}"
      })
  void what_is_written_is_read_again(String text) throws Exception {
    String secret = text.replaceAll("[^!-~]|[$]", "") + "0123456789012345";
    List<User> users =
        List.of(
            new User(
                "123",
                Optional.of(secret),
                Optional.of("1e345678901234567890"),
                Map.of(Right.CONSUME, List.of(text, text + "*", "*"))));

    assertEquals(users, parse(UsersFile.write(users)));
  }

  @Test
  void a_file_may_have_no_users() throws Exception {
    assertEquals(List.of(), parse(UsersFile.write(List.of())));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "``                                                  | the file is empty",
        "SECRET                                              | with the field users",
        "users:                                              | users must be a list",
        "users: SECRET                                       | users must be a list",
        "users: [SECRET]                                     | expected name, secret",
        "users: [{secret: SECRET}]                           | needs a name",
        "users: [{name: 'a SECRET'}]                         | needs a name",
        "users: [{name: a, SECRET: b}]                       | unknown field;",
        "users: [{name: a, secret:SECRET}]                   | line 1",
        "users: [{name: a, consumer: b}]                     | unknown field consumer",
        "users: [{name: a, secret: short}]                   | 16 to 256",
        "users: [{name: a, secret: 'SECRET b'}]              | 16 to 256",
        "users: [{name: a, secret: [SECRET]}]                | 16 to 256",
        "users: [{name: a, secret: *SECRET}]                 | valid YAML",
        "users: [{name: a, secret: \"SECRET}]                | valid YAML",
        "users: [{name: a, SECRET: 1, SECRET: 2}]            | no field twice",
        "{\"users\": [{\"secret\": SECRET}]}                 | valid JSON",
        "users: [{name: a, produce: [*]}]                    | quotes around",
        "users: [{name: a, produce: ['']}]                   | each entry of produce",
        "users: [{name: a, produce: [null]}]                 | each entry of produce",
        "users: [{name: a, produce: 'orders,replies'}]       | several topics",
        "users: [{name: a, produce: ['a*;b*']}]              | several topics",
        "users: [{name: a, produce: [orders replies]}]       | put commas",
        "users: [{name: a, produce: ['*.fifo']}]             | a pattern",
        "users: [{name: a, produce: ['.*']}]                 | a pattern",
        "users: [{name: a, produce: ['orders.#']}]           | a pattern",
        "users: [{name: a, produce: ['${STAGE}-orders']}]    | a variable",
        "users: [{name: a, produce: [“orders”]}]             | stray quote",
        "users: [{name: a, produce: ['literal:']}]           | each entry of produce",
        "users: [{name: a, manage: true}]                    | for all topics",
        "users: [{name: a, manage: [false]}]                 | for all topics",
        "users: [{name: a, manage: All}]                     | for all topics",
        "users: [{name: a, secret: '${SECRET}'}]             | not expanded",
        "users: [{name: a, previous_secret: '{{.SECRET}}'}]  | not expanded",
        "users: [{name: a, secret: $SHOP_PASSWORD_1}]        | not expanded",
        "users: [{name: a, secret: $2b$12$SECRET}]           | password hash",
        "users: [{name: a, secret: 'sha256:SECRET'}]         | password hash",
        "users: [{name: a, secret: !env SECRET}]             | a YAML tag",
        "{\"users\": []} {\"users\": []}                     | a second document",
        "users: [{name: a}, {name: a}]                       | the same name",
        "users: [{name: a, secret: SECRET}, {name: b, previous_secret: SECRET}] | the same secret"
      })
  void an_error_says_what_is_wrong_but_quotes_no_secret(String text, String expected) {
    String message =
        assertThrows(ConfigException.class, () -> parse(text.replace("SECRET", SECRET)))
            .getMessage();

    assertTrue(message.startsWith("users file users.yaml, line 1"), message);
    assertTrue(message.contains(expected), message);
    assertFalse(message.contains("hunter2"), message);
  }
}
