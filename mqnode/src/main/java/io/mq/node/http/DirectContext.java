package io.mq.node.http;

import io.javalin.config.Key;
import io.javalin.config.MultipartConfig;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import io.javalin.http.HttpStatus;
import io.javalin.json.JsonMapper;
import io.javalin.plugin.ContextPlugin;
import io.javalin.router.Endpoint;
import io.javalin.router.Endpoints;
import io.javalin.security.RouteRole;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.ByteBufferInputStream;

/** A request to one of the {@link DirectRoutes}. Supports only what these routes use. */
final class DirectContext implements Context {

  private final DirectEndPoint endPoint;
  private final String parameter;
  private final Map<String, Object> attributes = HashMap.newHashMap(2);
  private RequestParser.Request request;
  private DirectResponse response;
  private Supplier<? extends CompletableFuture<?>> future;

  DirectContext(RequestParser.Request request, DirectEndPoint endPoint, String parameter) {
    this.request = request;
    this.endPoint = endPoint;
    this.parameter = parameter;
  }

  DirectEndPoint endPoint() {
    return endPoint;
  }

  /** Creates the response on first use, which may be after a long wait. */
  DirectResponse response() {
    if (response == null) {
      response = endPoint.newResponse();
    }
    return response;
  }

  /**
   * Starts what the route has passed to {@link #future}. Returns null if there is nothing. Drops
   * the request's headers and body, because thousands of futures may wait for a long time.
   */
  CompletableFuture<?> startFuture() {
    Supplier<? extends CompletableFuture<?>> starter = future;
    if (starter == null) {
      return null;
    }
    future = null;
    request = request.withoutHeadersAndBody();
    return starter.get();
  }

  @Override
  public HandlerType method() {
    return HandlerType.findOrCreate(request.method());
  }

  @Override
  public String path() {
    return request.path();
  }

  @Override
  public String pathParam(String name) {
    return parameter;
  }

  @Override
  public String queryString() {
    return request.query();
  }

  @Override
  public String characterEncoding() {
    return StandardCharsets.UTF_8.name();
  }

  @Override
  public String header(String name) {
    return request.headers().get(name);
  }

  @Override
  public Map<String, String> headerMap() {
    Map<String, String> all = new LinkedHashMap<>();
    request.headers().forEach(field -> all.putIfAbsent(field.getName(), field.getValue()));
    return all;
  }

  @Override
  public String host() {
    return header("Host");
  }

  @Override
  public String scheme() {
    return "http";
  }

  @Override
  public String contentType() {
    return request.headers().get(HttpHeader.CONTENT_TYPE);
  }

  @Override
  public InputStream bodyInputStream() {
    return new ByteBufferInputStream(request.body());
  }

  @Override
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
  public <T> T attribute(String name) {
    return (T) attributes.get(name);
  }

  @Override
  public void attribute(String name, Object value) {
    attributes.put(name, value);
  }

  @Override
  public Context status(int status) {
    response().status(status);
    return this;
  }

  @Override
  public Context contentType(String type) {
    response().headers().put(HttpHeader.CONTENT_TYPE, type);
    return this;
  }

  @Override
  public Context header(String name, String value) {
    response().headers().put(name, value);
    return this;
  }

  @Override
  public Context result(String text) {
    response().body(text.getBytes(StandardCharsets.UTF_8));
    return this;
  }

  @Override
  public ServletOutputStream outputStream() {
    return response();
  }

  @Override
  public void future(Supplier<? extends CompletableFuture<?>> future) {
    this.future = future;
  }

  private static UnsupportedOperationException unsupported() {
    return new UnsupportedOperationException("not available in a direct route");
  }

  @Override
  public HttpServletRequest req() {
    throw unsupported();
  }

  @Override
  public HttpServletResponse res() {
    throw unsupported();
  }

  @Override
  public Endpoints endpoints() {
    throw unsupported();
  }

  @Override
  public Endpoint endpoint() {
    throw unsupported();
  }

  @Override
  public <T> T appData(Key<T> key) {
    throw unsupported();
  }

  @Override
  public JsonMapper jsonMapper() {
    throw unsupported();
  }

  @Override
  public <T> T with(Class<? extends ContextPlugin<?, T>> plugin) {
    throw unsupported();
  }

  @Override
  public MultipartConfig multipartConfig() {
    throw unsupported();
  }

  @Override
  public boolean strictContentTypes() {
    throw unsupported();
  }

  @Override
  public Map<String, String> pathParamMap() {
    throw unsupported();
  }

  @Override
  public Context minSizeForCompression(int bytes) {
    throw unsupported();
  }

  @Override
  public Context result(InputStream stream) {
    throw unsupported();
  }

  @Override
  public InputStream resultInputStream() {
    throw unsupported();
  }

  @Override
  public void redirect(String location, HttpStatus status) {
    throw unsupported();
  }

  @Override
  public void writeJsonStream(Stream<?> stream) {
    throw unsupported();
  }

  @Override
  public Context skipRemainingHandlers() {
    throw unsupported();
  }

  @Override
  public Set<RouteRole> routeRoles() {
    throw unsupported();
  }
}
