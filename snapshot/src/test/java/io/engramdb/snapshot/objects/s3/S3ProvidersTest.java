package io.engramdb.snapshot.objects.s3;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.retention.RetentionPlan;
import io.engramdb.snapshot.store.RdbFolder;
import io.engramdb.snapshot.store.SampleSnapshot;
import io.engramdb.snapshot.store.SnapshotSeries;
import io.engramdb.snapshot.store.SnapshotStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.DelegatingS3Client;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** The real S3 server, behind a client that adds the quirks and policies of other providers. */
@NullMarked
@Tag("cluster")
class S3ProvidersTest {
  private enum Quirk {
    NONE,
    NO_TOKEN,
    STUCK_LISTING,
    IGNORES_CONDITION,
    REJECTS_CONDITION,
    NO_UPLOAD_LISTING,
    UNSORTED_LISTING,
    GLACIER,
    READ_ONLY
  }

  private final String prefix = UUID.randomUUID() + "/my exports";
  private final byte[] large = new byte[S3Server.PART_SIZE_BYTES + 1];
  @TempDir Path temp;

  private static final class Provider extends DelegatingS3Client {
    private final Quirk quirk;

    Provider(S3Client real, Quirk quirk) {
      super(real);
      this.quirk = quirk;
    }

    @Override
    public ListObjectsV2Response listObjectsV2(ListObjectsV2Request request) {
      if (quirk == Quirk.UNSORTED_LISTING) {
        ListObjectsV2Response page = super.listObjectsV2(request);
        return page.copy(reversed -> reversed.contents(page.contents().reversed()));
      }
      if (quirk != Quirk.NO_TOKEN && quirk != Quirk.STUCK_LISTING) {
        return super.listObjectsV2(request);
      }
      String after = quirk == Quirk.NO_TOKEN ? request.startAfter() : null;
      return super.listObjectsV2(request.copy(r -> r.maxKeys(2).startAfter(after)))
          .copy(page -> page.nextContinuationToken(null));
    }

    @Override
    public PutObjectResponse putObject(PutObjectRequest request, RequestBody body) {
      if (quirk == Quirk.READ_ONLY) {
        throw S3Exception.builder().statusCode(403).build();
      }
      if (quirk == Quirk.REJECTS_CONDITION && request.ifNoneMatch() != null) {
        throw S3Exception.builder().statusCode(400).build();
      }
      return super.putObject(
          quirk == Quirk.IGNORES_CONDITION ? request.copy(r -> r.ifNoneMatch(null)) : request,
          body);
    }

    @Override
    public <T> T getObject(GetObjectRequest request, ResponseTransformer<GetObjectResponse, T> to) {
      if (quirk == Quirk.GLACIER) {
        throw S3Exception.builder()
            .statusCode(403)
            .awsErrorDetails(AwsErrorDetails.builder().errorCode("InvalidObjectState").build())
            .build();
      }
      return super.getObject(request, to);
    }

    @Override
    public ListMultipartUploadsResponse listMultipartUploads(ListMultipartUploadsRequest request) {
      if (quirk == Quirk.NO_UPLOAD_LISTING) {
        throw S3Exception.builder().statusCode(403).build();
      }
      return super.listMultipartUploads(request);
    }
  }

  private S3Settings settings() throws Exception {
    return S3Server.settings(S3Server.shared().port(), prefix);
  }

  private S3Client client() throws Exception {
    return S3Server.client(settings(), S3Server.SECRET);
  }

  private S3Objects store(Quirk quirk) throws Exception {
    return new S3Objects(new Provider(client(), quirk), settings());
  }

  private static byte[] read(ObjectStore store, String name) throws IOException {
    try (InputStream in = store.open(name, 0, Long.MAX_VALUE)) {
      return in.readAllBytes();
    }
  }

  private RetentionPlan retentionInAWeek(ObjectStore objects) throws IOException {
    long nowMs = System.currentTimeMillis() + Duration.ofDays(7).toMillis();
    SampleSnapshot sample = SampleSnapshot.make(temp.resolve("sample"), 1, nowMs);
    SnapshotStore store = new SnapshotStore(objects);
    return RetentionPlan.of(
        store, 1, nowMs, store.publish(SnapshotSeries.AUTOMATIC, sample.manifest(), sample.file()));
  }

  @Test
  void aTruncatedListingIsContinuedOrFails() throws Exception {
    List<String> names = List.of("1", "2", "3", "4", "5", "6", "7", "8", "9");
    try (S3Objects store = store(Quirk.NO_TOKEN);
        S3Objects stuck = store(Quirk.STUCK_LISTING)) {
      for (String name : names) {
        store.put(name, Content.of(new byte[1]), false);
      }
      assertEquals(names, store.list("").stream().map(StoredObject::name).toList());
      String message = assertThrows(StoreException.class, () -> stuck.list("")).toString();
      assertTrue(message.contains("truncates the listing"), message);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"NONE", "IGNORES_CONDITION", "REJECTS_CONDITION"})
  void anExistingObjectIsNotOverwritten(String quirk) throws Exception {
    try (S3Objects store = store(Quirk.valueOf(quirk))) {
      for (String name : List.of("probed", "later")) {
        store.put(name, Content.of(new byte[] {1}), true);
        assertEquals(
            StoreFault.EXISTS,
            assertThrows(
                    StoreException.class, () -> store.put(name, Content.of(new byte[] {2}), true))
                .fault());
        assertArrayEquals(new byte[] {1}, read(store, name));
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "UNSORTED_LISTING, REFUSED, need sorted listings",
    "GLACIER, COLD, must be thawed",
    "READ_ONLY, DENIED, probe-"
  })
  void aProbeFindsWhatWouldFailABackup(String quirk, StoreFault fault, String reason)
      throws Exception {
    try (S3Objects store = store(Quirk.valueOf(quirk));
        S3Objects sound = store(Quirk.NONE)) {
      StoreException failure = assertThrows(StoreException.class, store::probe);
      assertEquals(fault, failure.fault());
      assertTrue(failure.toString().contains(reason), failure::toString);
      sound.probe();
      assertEquals(List.of(), sound.children());
    }
  }

  @Test
  void uploadsAndRetentionNeedNoPermissionToListUploads() throws Exception {
    try (S3Objects store = store(Quirk.NO_UPLOAD_LISTING)) {
      store.ping();
      store.put("large", Content.of(large), false);
      assertArrayEquals(large, read(store, "large"));
      assertEquals(List.of(), retentionInAWeek(store).steps());
    }
  }

  @Test
  void retentionAbortsBrokenManualUploadsOfItsOwnShard() throws Exception {
    try (S3Client client = client();
        S3Objects store = store(Quirk.NONE)) {
      for (UUID shard : List.of(new UUID(1, 2), new UUID(9, 9))) {
        client.createMultipartUpload(
            r -> r.bucket(S3Server.BUCKET).key(prefix + "/manual/" + shard + "/x.rdb"));
      }
      List<?> steps = retentionInAWeek(store).steps();
      assertEquals(1, steps.size());
      assertTrue(steps.toString().contains("manual/" + new UUID(1, 2)), steps::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "crc32c"})
  void checksumHeadersAreOptional(String checksum) throws Exception {
    try (FaultyProxy proxy = new FaultyProxy(S3Server.shared().port())) {
      S3Settings settings =
          S3Settings.of(
                  StoreUrl.parse(S3Server.url(proxy.port(), prefix) + "&checksum=" + checksum))
              .withPartSizeBytes(S3Server.PART_SIZE_BYTES);
      try (S3Objects store = new S3Objects(S3Server.client(settings, S3Server.SECRET), settings)) {
        store.put("small", Content.of(new byte[1]), true);
        store.put("large", Content.of(large), true);
        assertArrayEquals(large, read(store, "large"));
      }
      assertEquals(checksum.equals("crc32c"), proxy.seen().contains("x-amz-checksum"));
    }
  }

  @Test
  void theRegionOfTheEnvironmentAppliesToACustomEndpoint() {
    String url = S3Server.url(1, prefix);
    Map<String, String> environment = Map.of("AWS_REGION", "eu-west-1");
    assertEquals("eu-west-1", S3Settings.of(StoreUrl.parse(url), environment).region());
    assertEquals("auto", S3Settings.of(StoreUrl.parse(url + "&region=auto"), environment).region());
    assertEquals("us-east-1", S3Settings.of(StoreUrl.parse(url), Map.of()).region());
  }

  /** The real server has no regions, so a stand-in redirects. */
  @Test
  void aRedirectToTheRegionOfTheBucketIsFollowed() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          boolean right =
              String.valueOf(exchange.getRequestHeaders().get("Authorization"))
                  .contains("/eu-south-2/");
          exchange.getResponseHeaders().add("x-amz-bucket-region", "eu-south-2");
          exchange.sendResponseHeaders(right ? 200 : 301, 1);
          exchange.getResponseBody().write(7);
          exchange.close();
        });
    server.start();
    try (S3Objects store = S3Server.store(server.getAddress().getPort(), prefix)) {
      assertArrayEquals(new byte[] {7}, read(store, "object"));
    } finally {
      server.stop(0);
    }
  }

  @Test
  void exportsAreFoundUnderAnyName() throws Exception {
    byte[] rdb = Files.readAllBytes(SampleSnapshot.make(temp.resolve("sample"), 1, 1).file());
    ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(gzipped)) {
      out.write(rdb);
    }
    Map<String, byte[]> objects =
        new TreeMap<>(
            Map.of(
                "V.RDB",
                rdb,
                "redis 8 (1).rdb",
                rdb,
                "dump-2026-12-01T03:00+01:00.rdb",
                rdb,
                "100% a&b",
                rdb,
                "azure.rdb.gz",
                gzipped.toByteArray()));
    List<String> expected = List.copyOf(objects.keySet());
    objects.putAll(Map.of("_SUCCESS", new byte[0], "old/a.rdb", rdb));
    try (S3Client client = client();
        S3Objects store = store(Quirk.NONE)) {
      objects.forEach(
          (name, bytes) ->
              client.putObject(
                  r -> r.bucket(S3Server.BUCKET).key(prefix + "/" + name),
                  RequestBody.fromBytes(bytes)));
      assertEquals(
          new RdbFolder(expected, Map.of("_SUCCESS", "not an RDB file", "old/", "a folder")),
          RdbFolder.scan(store));
      for (String name : expected) {
        assertArrayEquals(objects.get(name), read(store, name), name);
      }
    }
  }
}
