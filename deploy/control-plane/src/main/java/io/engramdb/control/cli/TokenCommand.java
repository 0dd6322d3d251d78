package io.engramdb.control.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4FamilyHttpSigner.AuthLocation;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** {@code engram token}. */
@CommandLine.Command(
    name = "token",
    sortOptions = false,
    description = "Prints the login token of an iam user. It contacts no server.",
    footer = {
      "%nThe key comes from the flags, else from AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, else"
          + " from the profile AWS_PROFILE in AWS_SHARED_CREDENTIALS_FILE or ~/.aws/credentials.",
      "%n  redis-cli --tls --user app --pass \"$(engram token --cluster shop --user app)\""
    })
final class TokenCommand implements Callable<Integer> {
  private static final int MAX_SECONDS = 900;

  @CommandLine.Spec CommandSpec spec = CommandSpec.create();

  @Option(
      names = {"--cluster", "--cluster-name"},
      required = true,
      paramLabel = "NAME",
      description = "the cluster's name, not its address")
  String cluster = "";

  @Option(
      names = {"--user", "--user-name"},
      required = true,
      paramLabel = "NAME",
      description = "the user that logs in")
  String user = "";

  @Option(
      names = "--expires-in",
      paramLabel = "SECONDS",
      description = "how long the token is valid (default and maximum: " + MAX_SECONDS + ")")
  int seconds = MAX_SECONDS;

  @Option(names = "--profile", paramLabel = "NAME", description = "an AWS profile with the key")
  @Nullable String profile;

  @Option(names = "--access-key-id", paramLabel = "ID", description = "the key's id")
  @Nullable String keyId;

  @Option(
      names = "--secret-access-key",
      paramLabel = "SECRET",
      description = "its secret, which other users of this machine can then see")
  @Nullable String secret;

  @Option(
      names = "--region",
      paramLabel = "NAME",
      description = "any region works (default: " + ControlMain.DEFAULT_REGION + ")")
  String region = ControlMain.DEFAULT_REGION;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  @Override
  public Integer call() throws IOException {
    require(cluster.matches("[\\w.-]{1,255}"), "--cluster is the name of a cluster, such as shop");
    require(!user.isEmpty(), "--user is empty");
    require(seconds >= 1 && seconds <= MAX_SECONDS, "--expires-in is 1 to " + MAX_SECONDS);
    require(region.matches("[\\w-]+"), "--region is a name such as " + ControlMain.DEFAULT_REGION);
    spec.commandLine().getOut().println(sign(credentials()));
    return 0;
  }

  private AwsCredentials credentials() throws IOException {
    if (keyId != null && secret != null) {
      require(profile == null, "--profile excludes --access-key-id");
      require(!keyId.isBlank() && !secret.isBlank(), "the access key is empty");
      return AwsBasicCredentials.create(keyId, secret);
    }
    require(keyId == null && secret == null, "--access-key-id needs --secret-access-key");
    return profile != null
        ? Credentials.ofProfile(profile)
        : Credentials.standard(
            "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give --profile");
  }

  private String sign(AwsCredentials key) {
    String host = cluster.toLowerCase(Locale.ROOT);
    SdkHttpRequest connect =
        SdkHttpRequest.builder()
            .method(SdkHttpMethod.GET)
            .protocol("https")
            .host(host)
            .encodedPath("/")
            .putRawQueryParameter("Action", "connect")
            .putRawQueryParameter("User", user)
            .build();
    SdkHttpRequest signed =
        AwsV4HttpSigner.create()
            .sign(
                signing ->
                    signing
                        .identity(key)
                        .request(connect)
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "memorydb")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region)
                        .putProperty(AwsV4HttpSigner.AUTH_LOCATION, AuthLocation.QUERY_STRING)
                        .putProperty(
                            AwsV4HttpSigner.EXPIRATION_DURATION, Duration.ofSeconds(seconds)))
            .request();
    return host + "/?" + signed.encodedQueryParameters().orElseThrow();
  }

  private void require(boolean condition, String message) {
    ControlMain.requireUsage(spec, condition, message);
  }
}
