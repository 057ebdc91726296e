package io.millrace.broker.metadata;

/** Thrown when another node changed the metadata first. The caller must recompute its change from the new image. */
public final class ImageChangedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ImageChangedException() {
        super("the metadata was changed concurrently", null, false, false);
    }
}
