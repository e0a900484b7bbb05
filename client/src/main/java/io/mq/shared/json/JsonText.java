package io.mq.shared.json;

/**
 * A value that {@link Json#fields} writes as its {@code toString}, and that {@link JsonObject#as}
 * reads with the type's public static method {@code parse(String)}. It can be the key of a map.
 */
public interface JsonText {}
