package io.mq.ctl.cluster.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.mq.shared.json.JsonException;
import io.mq.shared.json.JsonObject;
import io.mq.shared.wire.AdminState;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The reader that is written by hand agrees with the one that follows the record. */
class AdminStateJsonTest {

  private long count;

  @Test
  void every_field_arrives_in_its_place() throws JsonException {
    JsonObject json = new JsonObject(sample(AdminState.class));

    assertEquals(json.as(AdminState.class), AdminStateJson.read(json));
  }

  @Test
  void any_field_may_be_missing_as_in_earlier_releases() throws JsonException {
    for (RecordComponent missing : AdminState.class.getRecordComponents()) {
      Map<String, Object> fields = sample(AdminState.class);
      fields.remove(missing.getName());
      JsonObject json = new JsonObject(fields);

      assertEquals(json.as(AdminState.class), AdminStateJson.read(json));
    }
  }

  /** Returns an object in which neighboring fields have different values. */
  private Map<String, Object> sample(Class<?> record) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (RecordComponent component : record.getRecordComponents()) {
      fields.put(component.getName(), value(component.getGenericType()));
    }
    return fields;
  }

  private Object value(Type type) {
    if (type instanceof ParameterizedType generic) {
      Type element = generic.getActualTypeArguments()[0];
      return generic.getRawType() == List.class
          ? List.of(value(element), value(element))
          : value(element);
    }
    Class<?> plain = (Class<?>) type;
    count++;
    if (plain.isRecord()) {
      return sample(plain);
    }
    if (plain == boolean.class) {
      return count % 2 == 0;
    }
    return plain == String.class ? "text " + count : (Object) count;
  }
}
