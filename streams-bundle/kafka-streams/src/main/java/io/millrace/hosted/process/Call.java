package io.millrace.hosted.process;

import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/** A method or constructor as a class file refers to it. */
record Call(ClassDesc owner, String name, MethodTypeDesc type) {}
