package io.engramdb.snapshot.objects.s3;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.engramdb.snapshot.objects.Content;
import io.engramdb.snapshot.objects.ObjectNames;
import io.engramdb.snapshot.objects.ObjectStore;
import io.engramdb.snapshot.objects.PutReport;
import io.engramdb.snapshot.objects.StoreException;
import io.engramdb.snapshot.objects.StoreFault;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.StoreWarnings;
import io.engramdb.snapshot.objects.StoredObject;
import io.engramdb.snapshot.objects.UnfinishedUpload;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.DeleteObjectResponse;
import software.amazon.awssdk.services.s3.model.GetObjectRequest;
import software.amazon.awssdk.services.s3.model.HeadObjectResponse;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsRequest;
import software.amazon.awssdk.services.s3.model.ListMultipartUploadsResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.MultipartUpload;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Object;

/** A bucket, or what stands below a prefix in it, as a store. Any thread. */
public final class S3Objects implements ObjectStore {

  /** Largest object that is sent in one request, and the size of a part of a larger one. */
  static final int PART_SIZE_BYTES = 8 << 20;

  private final S3Client client;
  private final S3Settings settings;

  S3Objects(S3Client client, S3Settings settings) {
    this.client = client;
    this.settings = settings;
  }

  /** The store of an address; nobody is asked yet. */
  public static S3Objects open(StoreUrl url) throws StoreException {
    S3Settings settings = S3Settings.of(url);
    try {
      return new S3Objects(S3Clients.of(settings, null), settings);
    } catch (SdkException e) {
      throw S3Faults.of("can't speak to " + url, e);
    }
  }

  @Override
  public String description() {
    String prefix = settings.prefix();
    return "s3://"
        + settings.bucket()
        + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
  }

  @Override
  public void check() throws IOException {
    asked(
        "look into",
        "",
        () ->
            client.listObjectsV2(
                ListObjectsV2Request.builder()
                    .bucket(settings.bucket())
                    .prefix(settings.prefix())
                    .maxKeys(1)
                    .build()));
  }

  @Override
  public void probe() throws IOException {
    BucketProbe.run(this);
  }

  @Override
  public PutReport put(String name, Content content, boolean onlyNew) throws IOException {
    ObjectNames.valid(name);
    if (content.sizeBytes() > settings.partSizeBytes()) {
      if (onlyNew) {
        requireAbsent(name);
      }
      return new S3Upload(client, settings, name, content, this::faulted).run();
    }
    byte[] bytes;
    try (InputStream in = content.open(0)) {
      bytes = in.readNBytes((int) content.sizeBytes());
    }
    if (bytes.length != content.sizeBytes()) {
      throw new IOException("the content has fewer bytes than it says");
    }
    putWhole(name, bytes, onlyNew);
    return new PutReport(1, 0);
  }

  void putWhole(String name, byte[] bytes, boolean onlyNew) throws StoreException {
    PutObjectRequest.Builder request =
        PutObjectRequest.builder()
            .bucket(settings.bucket())
            .key(settings.prefix() + name)
            .contentLength((long) bytes.length)
            .checksumCRC32C(settings.checksum(bytes))
            .serverSideEncryption(settings.encryption())
            .ssekmsKeyId(settings.kmsKey())
            .storageClass(settings.storageClass());
    RequestBody body = RequestBody.fromBytes(bytes);
    ConditionalPut.Sender sender =
        conditional -> {
          request.ifNoneMatch(conditional ? "*" : null);
          asked("put", name, () -> client.putObject(request.build(), body));
        };
    if (onlyNew) {
      ConditionalPut.of(settings).create(this, name, sender);
    } else {
      sender.send(false);
    }
  }

  void requireAbsent(String name) throws StoreException {
    if (find(name) != null) {
      throw new StoreException(
          StoreFault.EXISTS, description() + ": can't put " + name + ": it is there already");
    }
  }

  @Override
  public void each(String prefix, String after, Visitor to) throws IOException {
    scan(
        prefix,
        after,
        /* needsOrder= */ true,
        object -> !ObjectNames.isValid(object.name()) || to.visit(object));
  }

  @Override
  public List<String> children() throws IOException {
    Set<String> names = new TreeSet<>();
    scan(
        "",
        "",
        /* needsOrder= */ false,
        object -> {
          int slash = object.name().indexOf('/');
          names.add(slash < 0 ? object.name() : object.name().substring(0, slash + 1));
          requireBounded(names.size());
          return true;
        });
    return List.copyOf(names);
  }

  /** Lists to the end or fails. Some services truncate a page without giving a token. */
  void scan(String prefix, String after, boolean needsOrder, Visitor to) throws IOException {
    String token = null;
    String lastKey = after.isEmpty() ? null : settings.prefix() + after;
    while (true) {
      // Where a page begins stands in its token; some services refuse to be told twice.
      ListObjectsV2Request request =
          ListObjectsV2Request.builder()
              .bucket(settings.bucket())
              .prefix(settings.prefix() + prefix)
              .startAfter(token == null ? lastKey : null)
              .continuationToken(token)
              .build();
      ListObjectsV2Response page = asked("list", prefix, () -> client.listObjectsV2(request));
      for (int i = 1; needsOrder && i < page.contents().size(); i++) {
        requireOrder(page.contents().get(i - 1).key(), page.contents().get(i).key());
      }
      String previousKey = lastKey;
      for (S3Object each : page.contents()) {
        lastKey = each.key();
        String name = lastKey.substring(settings.prefix().length());
        if (name.compareTo(after) > 0
            && !to.visit(new StoredObject(name, each.size(), each.lastModified().toEpochMilli()))) {
          return;
        }
      }
      token = "".equals(page.nextContinuationToken()) ? null : page.nextContinuationToken();
      if (token == null && !Boolean.TRUE.equals(page.isTruncated())) {
        return;
      }
      if (Objects.equals(token, request.continuationToken())
          && Objects.equals(lastKey, previousKey)) {
        throw new StoreException(
            StoreFault.REFUSED,
            what("list", prefix) + ": the service truncates the listing and does not continue it");
      }
    }
  }

  /** Compares only within a folder, because some services sort folders without their slash. */
  private void requireOrder(String earlier, String later) throws StoreException {
    if (earlier.compareTo(later) > 0
        && isSibling(earlier, later)
        && Arrays.compareUnsigned(earlier.getBytes(UTF_8), later.getBytes(UTF_8)) > 0) {
      throw new StoreException(
          StoreFault.REFUSED,
          "%s lists %s before %s, but backups need sorted listings, which directory buckets lack"
              .formatted(description(), earlier, later));
    }
  }

  private static boolean isSibling(String one, String other) {
    int folder = one.lastIndexOf('/') + 1;
    return folder == other.lastIndexOf('/') + 1 && one.regionMatches(0, other, 0, folder);
  }

  private void requireBounded(int count) throws StoreException {
    if (count > MAX_LISTED) {
      throw new StoreException(
          StoreFault.REFUSED, description() + " has more than " + MAX_LISTED + " entries there");
    }
  }

  @Override
  public @Nullable StoredObject find(String name) throws StoreException {
    try {
      HeadObjectResponse head =
          client.headObject(r -> r.bucket(settings.bucket()).key(settings.prefix() + name));
      return new StoredObject(name, head.contentLength(), head.lastModified().toEpochMilli());
    } catch (AwsServiceException e) {
      if (S3Faults.isNotFound(e)) {
        return null;
      }
      throw faulted("look for", name, e);
    } catch (SdkException e) {
      throw faulted("look for", name, e);
    }
  }

  @Override
  public InputStream open(String name, long fromByte, long sizeBytes) throws IOException {
    ObjectNames.readable(name);
    if (sizeBytes <= 0) {
      return InputStream.nullInputStream();
    }
    long end = fromByte > Long.MAX_VALUE - sizeBytes ? Long.MAX_VALUE : fromByte + sizeBytes;
    boolean whole = fromByte == 0 && end == Long.MAX_VALUE;
    try {
      return stream(name, fromByte, end, whole);
    } catch (StoreException e) {
      if (S3Faults.isBehindEnd(e)) {
        return InputStream.nullInputStream();
      }
      throw e;
    }
  }

  private InputStream stream(String name, long fromByte, long end, boolean whole)
      throws IOException {
    return new S3Stream(
        (from, tag) -> {
          // An empty object has no range that could be asked for.
          String range = whole && from == 0 ? null : "bytes=" + from + "-" + (end - 1);
          GetObjectRequest request =
              GetObjectRequest.builder()
                  .bucket(settings.bucket())
                  .key(settings.prefix() + name)
                  .range(range)
                  .ifMatch(tag)
                  .build();
          return asked("read", name, () -> client.getObject(request));
        },
        what("read", name),
        fromByte,
        end);
  }

  @Override
  public void delete(String name) throws IOException {
    remove(ObjectNames.valid(name));
  }

  void remove(String name) throws StoreException {
    DeleteObjectResponse response =
        asked(
            "delete",
            name,
            () ->
                client.deleteObject(
                    r -> r.bucket(settings.bucket()).key(settings.prefix() + name)));
    if (Boolean.TRUE.equals(response.deleteMarker())) {
      StoreWarnings.warn(
          "the bucket "
              + settings.bucket()
              + " keeps versions: deleted backups stay, and are billed, until a lifecycle rule"
              + " NoncurrentVersionExpiration removes them");
    }
  }

  @Override
  public List<UnfinishedUpload> unfinished() throws IOException {
    List<UnfinishedUpload> found = new ArrayList<>();
    String key = null;
    String upload = null;
    boolean more;
    do {
      ListMultipartUploadsRequest request =
          ListMultipartUploadsRequest.builder()
              .bucket(settings.bucket())
              .prefix(settings.prefix())
              .keyMarker(key)
              .uploadIdMarker(upload)
              .build();
      ListMultipartUploadsResponse page =
          asked("list uploads of", "", () -> client.listMultipartUploads(request));
      for (MultipartUpload each : page.uploads()) {
        found.add(
            new UnfinishedUpload(
                each.key().substring(settings.prefix().length()),
                each.uploadId(),
                each.initiated() == null ? 0 : each.initiated().toEpochMilli()));
      }
      requireBounded(found.size());
      key = page.nextKeyMarker();
      upload = page.nextUploadIdMarker();
      more = Boolean.TRUE.equals(page.isTruncated()) && key != null;
    } while (more);
    return found;
  }

  @Override
  public void abandon(UnfinishedUpload upload) throws IOException {
    try {
      client.abortMultipartUpload(
          r ->
              r.bucket(settings.bucket())
                  .key(settings.prefix() + upload.name())
                  .uploadId(upload.id()));
    } catch (AwsServiceException e) {
      if (!S3Faults.isNotFound(e)) {
        throw faulted("abandon the upload of", upload.name(), e);
      }
    } catch (SdkException e) {
      throw faulted("abandon the upload of", upload.name(), e);
    }
  }

  @Override
  public void close() {
    client.close();
  }

  private <T> T asked(String verb, String name, Supplier<T> request) throws StoreException {
    try {
      return request.get();
    } catch (SdkException e) {
      throw faulted(verb, name, e);
    }
  }

  private StoreException faulted(String verb, String name, SdkException e) {
    return S3Faults.of(what(verb, name), e);
  }

  private String what(String verb, String name) {
    return description() + ": can't " + verb + (name.isEmpty() ? " it" : " " + name);
  }
}
