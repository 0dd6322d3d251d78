package io.engramdb.control.snapshot;

import io.engramdb.control.api.ActionDispatcher;
import io.engramdb.control.api.ApiException;
import io.engramdb.control.api.Names;
import io.engramdb.control.api.Paged;
import io.engramdb.control.auth.AccessKeys;
import io.engramdb.control.model.BackupKey;
import io.engramdb.control.model.Resources;
import io.engramdb.control.store.PrivateFiles;
import io.engramdb.control.tag.Tags;
import io.engramdb.control.worker.Failures;
import io.engramdb.snapshot.objects.StoreUrl;
import io.engramdb.snapshot.objects.sealed.KeyRing;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The keys that {@code KmsKeyId} names, and the actions on them. */
public record BackupKeys(Resources resources, Path directory, String region) {
  private static final int QUOTA = 1000;
  private static final int KEY_BYTES = 32;

  record Create(String keyId, @Nullable String description) {}

  record Delete(String keyId) {}

  record View(String keyId, String arn, String description, String file) {}

  record Response(View backupKey) {}

  public void register(ActionDispatcher api) {
    api.write("CreateBackupKey", Create.class, this::create);
    api.write("DeleteBackupKey", Delete.class, this::delete);
    api.read(
        "DescribeBackupKeys",
        Paged.All.class,
        request ->
            request.page("BackupKeys", resources.backupKeys().all(), BackupKey::name, this::view));
  }

  /** Returns the file of a key that is given by id, alias or ARN. */
  Path resolve(String kmsKeyId) {
    return resources
        .backupKeys()
        .find(keyId(kmsKeyId))
        .map(this::file)
        .orElseThrow(
            () ->
                new ApiException(
                    "InvalidKMSKeyFault",
                    "Backup key " + kmsKeyId + " does not exist. See: engram api --help"));
  }

  /** Uses a key file that is there already, which is how a key is imported. */
  private Response create(Create request) {
    BackupKey key =
        new BackupKey(
            Names.identifier("KeyId", request.keyId()),
            Names.description(request.description(), ""));
    resources.backupKeys().insert(key, QUOTA);
    try {
      if (Files.notExists(file(key))) {
        PrivateFiles.write(file(key), AccessKeys.randomSecret(KEY_BYTES) + "\n");
      }
      KeyRing.read(file(key), StoreUrl.KEY_FILE);
    } catch (IOException e) {
      throw new ApiException("InvalidKMSKeyFault", Failures.describe(e));
    }
    return new Response(view(key));
  }

  /** Keeps the file, because copies of backups elsewhere may need it. */
  private Response delete(Delete request) {
    BackupKey key = resources.backupKeys().get(request.keyId());
    List<String> referrers =
        new ArrayList<>(
            resources.clusters().names(cluster -> encrypts(key, cluster.site().backupStore())));
    referrers.addAll(resources.snapshots().names(snapshot -> encrypts(key, snapshot.store())));
    Resources.requireUnused("BackupKeyInUseFault", key.name(), referrers);
    resources.backupKeys().delete(key.name());
    return new Response(view(key));
  }

  private boolean encrypts(BackupKey key, String store) {
    return file(key).toString().equals(StoreUrl.parse(store).option(StoreUrl.KEY_FILE));
  }

  private static String keyId(String kmsKeyId) {
    return kmsKeyId.replaceFirst(
        "^(arn:aws[a-z-]{0,16}:kms:[a-z0-9-]{0,32}:\\d{12}:)?(key|alias)/", "");
  }

  private Path file(BackupKey key) {
    return directory.resolve(key.name() + ".key");
  }

  private View view(BackupKey key) {
    return new View(
        key.name(),
        "arn:aws:kms:%s:%s:key/%s".formatted(region, Tags.ACCOUNT, key.name()),
        key.description(),
        file(key).toString());
  }
}
