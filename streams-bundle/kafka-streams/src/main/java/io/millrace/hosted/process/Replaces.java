package io.millrace.hosted.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a static method that a program calls instead of the method of the same name in another class. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Replaces {

    Class<?> value();

    /** Whether the replaced method is an instance method, whose receiver is the first parameter. */
    boolean instance() default false;
}
