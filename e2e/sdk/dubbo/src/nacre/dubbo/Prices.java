package nacre.dubbo;

/** The second interface of a provider. */
public interface Prices {
    /** Returns the name of the provider that was reached. */
    String quotedBy();
}
