package io.engramdb.control.sso;

import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.ParseException;
import com.nimbusds.oauth2.sdk.ResponseType;
import com.nimbusds.oauth2.sdk.Scope;
import com.nimbusds.oauth2.sdk.TokenErrorResponse;
import com.nimbusds.oauth2.sdk.TokenRequest;
import com.nimbusds.oauth2.sdk.auth.ClientAuthenticationMethod;
import com.nimbusds.oauth2.sdk.auth.ClientSecretBasic;
import com.nimbusds.oauth2.sdk.auth.ClientSecretPost;
import com.nimbusds.oauth2.sdk.auth.Secret;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.pkce.CodeChallengeMethod;
import com.nimbusds.openid.connect.sdk.AuthenticationRequest;
import com.nimbusds.openid.connect.sdk.OIDCTokenResponse;
import com.nimbusds.openid.connect.sdk.UserInfoRequest;
import com.nimbusds.openid.connect.sdk.claims.UserInfo;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;
import io.engramdb.control.sso.SignInAttempts.Attempt;
import io.engramdb.control.sso.SignInRefusal.Reason;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.stream.Stream;

/** The requests of the code flow. No error quotes a response, which may contain tokens. */
record ProviderClient(SsoSettings settings, OIDCProviderMetadata provider, ProviderHttp http) {
  ClientID clientId() {
    return new ClientID(settings.clientId());
  }

  URI authorizationUrl(Attempt attempt) {
    return new AuthenticationRequest.Builder(
            ResponseType.CODE, scope(), clientId(), settings.redirectUri())
        .endpointURI(provider.getAuthorizationEndpointURI())
        .state(attempt.state())
        .nonce(attempt.nonce())
        .codeChallenge(attempt.verifier(), CodeChallengeMethod.S256)
        .build()
        .toURI();
  }

  /** Some providers send groups only for the scope "groups", and others refuse that scope. */
  private Scope scope() {
    Scope scope = new Scope("openid");
    settings.scopes().forEach(scope::add);
    if (settings.scopes().isEmpty()) {
      Scope offered = provider.getScopes();
      Stream.of("email", "profile", "groups")
          .filter(name -> offered == null ? !name.equals("groups") : offered.contains(name))
          .forEach(scope::add);
    }
    return scope;
  }

  OIDCTokens redeem(String code, Attempt attempt) throws SignInRefusal, IOException {
    AuthorizationCodeGrant grant =
        new AuthorizationCodeGrant(
            new AuthorizationCode(code), settings.redirectUri(), attempt.verifier());
    HTTPResponse response = http.send(tokenRequest(grant).build().toHTTPRequest());
    try {
      if (!response.indicatesSuccess()) {
        throw refusal(response);
      }
      OIDCTokens tokens = OIDCTokenResponse.parse(response).getOIDCTokens();
      if (tokens.getIDToken() == null) {
        throw new SignInRefusal(Reason.INVALID_TOKEN, "The provider sent none.");
      }
      return tokens;
    } catch (ParseException _) {
      throw new SignInRefusal(Reason.INVALID_TOKEN, "The provider's response is malformed.");
    }
  }

  private SignInRefusal refusal(HTTPResponse response) throws ParseException, IOException {
    String error =
        response.getStatusCode() / 100 == 4
            ? TokenErrorResponse.parse(response).getErrorObject().getCode()
            : null;
    if (error == null) {
      throw new IOException(
          provider.getTokenEndpointURI() + ": HTTP status " + response.getStatusCode());
    }
    return switch (error) {
      case OAuth2Error.INVALID_GRANT_CODE -> new SignInRefusal(Reason.INVALID_CODE);
      case OAuth2Error.INVALID_CLIENT_CODE ->
          new SignInRefusal(
              Reason.PROVIDER_REFUSED, "It does not accept the control plane's client secret.");
      default -> new SignInRefusal(Reason.PROVIDER_REFUSED, "Its error is " + error + ".");
    };
  }

  private TokenRequest.Builder tokenRequest(AuthorizationCodeGrant grant) throws IOException {
    URI endpoint = provider.getTokenEndpointURI();
    if (settings.secret() == null) {
      return new TokenRequest.Builder(endpoint, clientId(), grant);
    }
    Secret secret = new Secret(settings.secret().read());
    List<ClientAuthenticationMethod> methods = provider.getTokenEndpointAuthMethods();
    boolean basic =
        methods == null || methods.contains(ClientAuthenticationMethod.CLIENT_SECRET_BASIC);
    return new TokenRequest.Builder(
        endpoint,
        basic
            ? new ClientSecretBasic(clientId(), secret)
            : new ClientSecretPost(clientId(), secret),
        grant);
  }

  UserInfo userInfo(OIDCTokens tokens) throws IOException {
    URI endpoint = provider.getUserInfoEndpointURI();
    try {
      return UserInfo.parse(
          http.get(new UserInfoRequest(endpoint, tokens.getAccessToken()).toHTTPRequest()));
    } catch (ParseException e) {
      throw new IOException(endpoint + ": the response is not a JSON object with a subject", e);
    }
  }
}
