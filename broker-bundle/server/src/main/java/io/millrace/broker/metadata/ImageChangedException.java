package io.millrace.broker.metadata;

/** Another node changed the metadata meanwhile: what was decided has to be decided again. */
public final class ImageChangedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public ImageChangedException() {
        super("the metadata changed while a change of it was decided", null, false, false);
    }
}
