package nacre.dubbo;

/** The third interface of a provider. */
public interface Stock {
    /** Returns the name of the provider that was reached. */
    String countedBy();
}
