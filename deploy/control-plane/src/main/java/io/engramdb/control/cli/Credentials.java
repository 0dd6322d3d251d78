package io.engramdb.control.cli;

import io.engramdb.node.base.TextLines;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileLocation;

/** Finds the access key of a command. It never asks an instance metadata service. */
final class Credentials {
  private Credentials() {}

  /** Reads the environment variables, and else the profile that they select. */
  static AwsCredentials standard(String advice) throws IOException {
    try (AwsCredentialsProviderChain chain =
        AwsCredentialsProviderChain.of(
            EnvironmentVariableCredentialsProvider.create(), standardProfiles().build())) {
      return chain.resolveCredentials();
    } catch (SdkException e) {
      throw new IOException("no access key; " + advice, e);
    }
  }

  static AwsCredentials forApi() throws IOException {
    return standard("set AWS_SHARED_CREDENTIALS_FILE as engram serve prints it");
  }

  static AwsCredentials ofProfile(String name) throws IOException {
    return resolve(standardProfiles().profileName(name), "the profile " + name);
  }

  static AwsCredentials ofFile(Path file) throws IOException {
    return resolve(
        ProfileCredentialsProvider.builder()
            .profileName("default")
            .profileFile(() -> read(file, ProfileFile.Type.CREDENTIALS)),
        file.toString());
  }

  private static ProfileCredentialsProvider.Builder standardProfiles() {
    return ProfileCredentialsProvider.builder().profileFile(Credentials::readStandardFiles);
  }

  private static ProfileFile readStandardFiles() {
    ProfileFile.Aggregator files = ProfileFile.aggregator();
    ProfileFileLocation.credentialsFileLocation()
        .ifPresent(file -> files.addFile(read(file, ProfileFile.Type.CREDENTIALS)));
    ProfileFileLocation.configurationFileLocation()
        .ifPresent(file -> files.addFile(read(file, ProfileFile.Type.CONFIGURATION)));
    return files.build();
  }

  /** The SDK itself would refuse a byte order mark. */
  private static ProfileFile read(Path file, ProfileFile.Type type) {
    try {
      byte[] text = TextLines.withoutMarks(Files.readAllBytes(file));
      return ProfileFile.builder().content(new ByteArrayInputStream(text)).type(type).build();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static AwsCredentials resolve(ProfileCredentialsProvider.Builder profile, String source)
      throws IOException {
    try (ProfileCredentialsProvider provider = profile.build()) {
      return provider.resolveCredentials();
    } catch (RuntimeException missingOrMalformed) {
      throw new IOException("cannot read an access key from " + source, missingOrMalformed);
    }
  }
}
