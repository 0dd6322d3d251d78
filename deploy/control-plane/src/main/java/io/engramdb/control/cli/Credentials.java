package io.engramdb.control.cli;

import java.io.IOException;
import java.nio.file.Path;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.profiles.ProfileFile;

/** Finds the access key of a command. It never asks an instance metadata service. */
final class Credentials {
  private Credentials() {}

  /** Reads the environment variables, and else the profile that they select. */
  static AwsCredentials standard(String advice) throws IOException {
    try (AwsCredentialsProviderChain chain =
        AwsCredentialsProviderChain.of(
            EnvironmentVariableCredentialsProvider.create(), ProfileCredentialsProvider.create())) {
      return chain.resolveCredentials();
    } catch (SdkException e) {
      throw new IOException("no access key; " + advice, e);
    }
  }

  static AwsCredentials forApi() throws IOException {
    return standard("set AWS_SHARED_CREDENTIALS_FILE as engram serve prints it");
  }

  static AwsCredentials ofProfile(String name) throws IOException {
    return resolve(ProfileCredentialsProvider.builder().profileName(name), "the profile " + name);
  }

  static AwsCredentials ofFile(Path file) throws IOException {
    return resolve(
        ProfileCredentialsProvider.builder()
            .profileName("default")
            .profileFile(
                () ->
                    ProfileFile.builder().content(file).type(ProfileFile.Type.CREDENTIALS).build()),
        file.toString());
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
