package dev.waggle.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.waggle.model.id.NodeId;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.Base64;

/**
 * A signature by a node's key that its machine keeps, to show later that it was that node. The key
 * is deleted when the node leaves, but the managers and their backups keep its certificate.
 */
public final class NodeProof {
  private NodeProof() {}

  public static String sign(NodeId node, PrivateKey key) throws GeneralSecurityException {
    Signature signature = signature(key);
    signature.initSign(key);
    signature.update(statement(node));
    return Base64.getEncoder().encodeToString(signature.sign());
  }

  /** Whether the key of one of the node's own certificates made the proof. */
  public static boolean holds(String proof, NodeId node, String certificatesPem) {
    try {
      for (Certificate certificate :
          CertificateFactory.getInstance("X.509")
              .generateCertificates(new ByteArrayInputStream(certificatesPem.getBytes(US_ASCII)))) {
        Signature signature = signature(certificate.getPublicKey());
        signature.initVerify(certificate.getPublicKey());
        signature.update(statement(node));
        if (signature.verify(Base64.getDecoder().decode(proof))) {
          return true;
        }
      }
      return false;
    } catch (GeneralSecurityException | IllegalArgumentException _) {
      return false;
    }
  }

  private static Signature signature(Key key) throws GeneralSecurityException {
    String type = key.getAlgorithm();
    return Signature.getInstance("SHA256with" + (type.equals("EC") ? "ECDSA" : type));
  }

  /** Stored proofs depend on this text, so never change it. */
  private static byte[] statement(NodeId node) {
    return ("waggle: this machine has the data of node " + node.value()).getBytes(US_ASCII);
  }
}
