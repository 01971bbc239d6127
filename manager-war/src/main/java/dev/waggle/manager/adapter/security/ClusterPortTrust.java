package dev.waggle.manager.adapter.security;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import javax.net.ssl.X509TrustManager;

/**
 * A server-side trust manager that accepts remote clients as well as nodes. It trusts no server.
 */
record ClusterPortTrust(SwarmTrust nodes, Predicate<X509Certificate> clients)
    implements X509TrustManager {
  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    if (chain.length == 0 || !clients.test(chain[0])) {
      nodes.checkClientTrusted(chain, type);
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("the cluster port opens no outgoing connections");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return nodes.getAcceptedIssuers();
  }
}
