"""Stand-ins for an OAuth token endpoint and for AWS's credential services, on loopback. For managed_test.py."""

import base64
import collections
import datetime
import hashlib
import hmac
import http.server
import json
import secrets
import threading
import time
import urllib.parse

REGION = "eu-west-1"
ROLE = "arn:aws:iam::111122223333:role/quorumwatch"
CLIENT_ID = "quorumwatch"


def unsecured_jwt(subject, lifetime):
    """What Kafka's default OAUTHBEARER validator accepts."""
    claims = {"sub": subject, "iat": int(time.time()), "exp": int(time.time()) + lifetime, "jti": secrets.token_hex(16)}
    return "".join(
        base64.urlsafe_b64encode(json.dumps(part).encode()).decode().rstrip("=") + "."
        for part in ({"alg": "none"}, claims)
    )


class Identity(http.server.ThreadingHTTPServer):
    """Issues tokens and keys, and verifies signatures made with them. `mode` is "up", "rejecting" or "hanging"."""

    def __init__(self, tls=None):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.tls = tls
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.server_port}"
        self.mode = "up"
        self.lifetime = 20
        self.confidential = []
        self.requests = collections.defaultdict(list)
        self.keys = {}
        self.client_secret = self.secret("+/ &=:%")
        self.pod_token = self.secret()
        self.metadata_token = self.secret()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def finish_request(self, request, client_address):
        try:
            with self.tls.wrap_socket(request, server_side=True) if self.tls else request as stream:
                super().finish_request(stream, client_address)
        except OSError:
            pass  # The client rejected the certificate, or gave up.

    def close(self):
        self.mode = "up"
        self.shutdown()
        self.server_close()

    def secret(self, middle=""):
        self.confidential.append(secrets.token_hex(12) + middle + secrets.token_hex(12))
        return self.confidential[-1]

    def issue_keys(self, temporary=True):
        keys = {
            "AccessKeyId": self.secret(),
            "SecretAccessKey": self.secret("/+"),
            "Token": self.secret("/+=" * 300) if temporary else "",
        }
        expires = time.time() + (self.lifetime if temporary else 86400)
        keys["Expiration"] = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(expires))
        self.keys[keys["AccessKeyId"]] = (keys, expires)
        return keys

    def signer_of(self, url, service, host, expected):
        """The key ID if this is a valid presigned `GET /` with these parameters, otherwise None."""
        address, _, query = url.partition("/?")
        given = dict(urllib.parse.parse_qsl(query))
        signature = given.pop("X-Amz-Signature", "")
        key_id, _, scope = given.get("X-Amz-Credential", "").partition("/")
        if key_id not in self.keys:
            return None
        self.confidential.append(signature)
        keys, expires = self.keys[key_id]
        date = given["X-Amz-Date"]
        age = time.time() - datetime.datetime.strptime(date, "%Y%m%dT%H%M%S%z").timestamp()
        canonical = "&".join(f"{name}={urllib.parse.quote(value, safe='')}" for name, value in sorted(given.items()))
        request = f"GET\n/\n{canonical}\nhost:{host}\n\nhost\n{hashlib.sha256().hexdigest()}"
        key = ("AWS4" + keys["SecretAccessKey"]).encode()
        for part in (
            date[:8],
            REGION,
            service,
            "aws4_request",
            f"AWS4-HMAC-SHA256\n{date}\n{scope}\n{hashlib.sha256(request.encode()).hexdigest()}",
        ):
            key = hmac.digest(key, part.encode(), "sha256")
        valid = (
            signature == key.hex()
            and address == host
            and time.time() < expires
            and 0 <= age < int(given["X-Amz-Expires"]) <= 900
            and given.get("X-Amz-Security-Token", "") == keys["Token"]
            and {name: value for name, value in given.items() if not name.startswith("X-Amz-")} == expected
        )
        return key_id if valid else None


class _Handler(http.server.BaseHTTPRequestHandler):
    def log_message(self, *_):
        pass

    def handle_request(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode()
        form = dict(urllib.parse.parse_qsl(body))
        service = self.path.split("/")[1] or "sts"
        self.server.requests[service].append(form)
        deadline = time.monotonic() + 60
        while self.server.mode == "hanging" and time.monotonic() < deadline:
            time.sleep(0.1)
        status, reply = getattr(self, service)(form, body)
        data = (reply if isinstance(reply, str) else json.dumps(reply)).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    do_GET = do_POST = do_PUT = handle_request

    # Rejections repeat the credentials, so that the tests can check that they are masked.

    def oauth(self, form, _body):
        basic = self.headers.get("Authorization", "").removeprefix("Basic ")
        client = (
            [urllib.parse.unquote_plus(part) for part in base64.b64decode(basic).decode().split(":")]
            if basic
            else [form.get("client_id"), form.get("client_secret")]
        )
        if basic:
            self.server.confidential.append(basic)
        if (
            self.server.mode == "rejecting"
            or client != [CLIENT_ID, self.server.client_secret]
            or form["grant_type"] != "client_credentials"
        ):
            return 401, {"error": "invalid_client", "error_description": f"Unknown client {client[1]} {basic}"}
        token = unsecured_jwt(CLIENT_ID, self.server.lifetime)
        self.server.confidential.append(token)
        return 200, {"access_token": token, "token_type": "Bearer", "expires_in": self.server.lifetime}

    def sts(self, form, body):
        expected = {
            "Action": "AssumeRoleWithWebIdentity",
            "Version": "2011-06-15",
            "RoleArn": ROLE,
            "RoleSessionName": "quorumwatch",
            "WebIdentityToken": self.server.pod_token,
        }
        if self.server.mode == "rejecting" or form != expected:
            return (
                403,
                f"<ErrorResponse><Error><Code>AccessDenied</Code><Message>Not authorized: {body.rpartition('&')[2]}</Message></Error></ErrorResponse>",
            )
        fields = "".join(f"<{name}>{value}</{name}>\n" for name, value in self.server.issue_keys().items()).replace(
            "Token>", "SessionToken>"
        )
        return 200, (
            '<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>'
            f"<Credentials>{fields}</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>"
        )

    def container(self, _form, _body):
        if self.server.mode == "rejecting" or self.headers["Authorization"] != self.server.pod_token:
            return 400, {"code": "AccessDenied", "message": f"Bad token {self.headers['Authorization']}"}
        return 200, self.server.issue_keys()

    def latest(self, _form, _body):
        """The instance metadata service, with IMDSv2 required."""
        if (self.command, self.path) == ("PUT", "/latest/api/token") and self.headers[
            "X-aws-ec2-metadata-token-ttl-seconds"
        ]:
            return 200, self.server.metadata_token
        if self.headers["X-aws-ec2-metadata-token"] != self.server.metadata_token:
            return 401, ""
        role = self.path.removeprefix("/latest/meta-data/iam/security-credentials/")
        if self.server.mode == "rejecting" or role not in ("", "monitor"):
            return 404, ""
        return 200, {"Code": "Success", **self.server.issue_keys()} if role else "monitor"
